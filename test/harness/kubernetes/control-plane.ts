/** A real Kubernetes control plane on loopback: etcd, the API server, the controllers and the scheduler. */
import { generateKeyPairSync, randomBytes } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { Agent, request } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { freePorts, until } from '@base-kv/test-kit'
import { BackgroundProcess } from '../background-process.ts'
import { openResources } from '../open-resources.ts'
import { temporaryFolder } from '../temporary-folder.ts'
import { toolEnvironment } from './tools.ts'

export const CONTROL_PLANE_TOOLS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'setpriv']

/** The node lifecycle controller is not among them: it would evict the pods of machines that send no heartbeats. */
const CONTROLLERS = [
  'statefulset',
  'job',
  'cronjob',
  'disruption',
  'garbagecollector',
  'serviceaccount',
  'pvc-protection',
  'root-ca-cert-publisher',
]
const START_TIMEOUT_MS = 180_000

export class ApiError extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(`${status}: ${message}`)
    this.status = status
  }
}

export class ControlPlane implements AsyncDisposable {
  readonly #folder = temporaryFolder()
  readonly folder = this.#folder.path
  readonly port: number
  readonly #token = randomBytes(16).toString('hex')
  readonly #caFile = join(this.folder, 'certs/apiserver.crt')
  readonly #agent = new Agent({ keepAlive: true })
  readonly #processes: BackgroundProcess[] = []

  private constructor(port: number) {
    this.port = port
    openResources.add(this)
  }

  static async start(): Promise<ControlPlane> {
    const [port, clientPort, peerPort] = await freePorts(3)
    const plane = new ControlPlane(port!)
    await plane.#start(`http://127.0.0.1:${clientPort}`, `http://127.0.0.1:${peerPort}`)
    return plane
  }

  /** Creates a home directory with a kubeconfig for this server. @returns the environment for helm and kubectl */
  userEnvironment(home: string, namespace = 'default'): Record<string, string> {
    const env = toolEnvironment(home)
    const cluster = { server: `https://127.0.0.1:${this.port}`, 'certificate-authority': this.#caFile }
    const kubeconfig = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'test', cluster }],
      users: [{ name: 'test', user: { token: this.#token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace } }],
      'current-context': 'test',
    }
    mkdirSync(home, { recursive: true })
    writeFileSync(env.KUBECONFIG!, JSON.stringify(kubeconfig), { mode: 0o600 })
    return env
  }

  /** PATCH sends a JSON merge patch. @throws ApiError unless the status is 2xx */
  call<T = unknown>(method: string, path: string, body?: object): Promise<T> {
    const payload = body ? JSON.stringify(body) : ''
    const headers = {
      authorization: `Bearer ${this.#token}`,
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(payload),
    }
    return new Promise((resolve, reject) => {
      const options = { method, headers, agent: this.#agent, ca: readFileSync(this.#caFile) }
      request(`https://127.0.0.1:${this.port}${path}`, options, (response) => {
        text(response).then((answer) => {
          if (response.statusCode! >= 300) reject(new ApiError(response.statusCode!, answer))
          else resolve((answer.startsWith('{') ? JSON.parse(answer) : answer) as T)
        }, reject)
      })
        .on('error', reject)
        .end(payload)
    })
  }

  async list<T>(path: string): Promise<T[]> {
    return (await this.call<{ items: T[] }>('GET', path)).items
  }

  async [Symbol.asyncDispose](): Promise<void> {
    openResources.delete(this)
    this.#agent.destroy()
    for (const one of this.#processes) await one[Symbol.asyncDispose]()
    this.#folder.remove()
  }

  async #start(etcdUrl: string, peerUrl: string): Promise<void> {
    const [keyFile, tokenFile] = [join(this.folder, 'accounts.key'), join(this.folder, 'tokens.csv')]
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    writeFileSync(keyFile, privateKey.export({ type: 'sec1', format: 'pem' }))
    writeFileSync(tokenFile, `${this.#token},test,test,system:masters\n`)
    const env = this.userEnvironment(this.folder)
    const run = (tool: string, flags: Record<string, unknown>): void => {
      const args = Object.entries(flags).map(([name, value]) => `--${name}=${String(value)}`)
      this.#processes.push(new BackgroundProcess([tool, ...args], { env, logFile: join(this.folder, `${tool}.log`) }))
    }

    run('etcd', {
      'data-dir': join(this.folder, 'etcd'),
      'listen-client-urls': etcdUrl,
      'advertise-client-urls': etcdUrl,
      'listen-peer-urls': peerUrl,
      'initial-advertise-peer-urls': peerUrl,
      'initial-cluster': `default=${peerUrl}`,
    })
    run('kube-apiserver', {
      'etcd-servers': etcdUrl,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'endpoint-reconciler-type': 'none',
      'secure-port': this.port,
      'cert-dir': join(this.folder, 'certs'),
      'token-auth-file': tokenFile,
      'authorization-mode': 'RBAC',
      'service-account-issuer': `https://127.0.0.1:${this.port}`,
      'service-account-key-file': keyFile,
      'service-account-signing-key-file': keyFile,
      'service-cluster-ip-range': '10.96.0.0/24',
      'disable-admission-plugins': 'TaintNodesByCondition',
      // On by default from 1.35.
      'feature-gates': 'PodTopologyLabelsAdmission=true',
    })
    const isReady = () => {
      for (const one of this.#processes) one.assertRunning()
      return this.call('GET', '/readyz')
    }
    await until('the API server is ready', isReady, START_TIMEOUT_MS)

    // Port 0: they do not listen.
    const common = { kubeconfig: env.KUBECONFIG, 'secure-port': 0, 'leader-elect': false }
    run('kube-controller-manager', { ...common, controllers: CONTROLLERS, 'root-ca-file': this.#caFile })
    run('kube-scheduler', common)
    const hasAccount = async () =>
      (await isReady()) && this.call('GET', '/api/v1/namespaces/default/serviceaccounts/default')
    await until('the controllers run', hasAccount, START_TIMEOUT_MS)
  }
}
