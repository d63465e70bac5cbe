/** Stands in for the machines of a Kubernetes cluster: their kubelets, the volume provisioner and cluster DNS. */
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ownEnvironment, root } from '../cli.ts'
import { openResources } from '../open-resources.ts'
import type { ControlPlane } from './control-plane.ts'
import type { Claim, Pod, Service } from './objects.ts'
import { PodProcess } from './pod-process.ts'

const SYNC_INTERVAL_MS = 400

export class Kubelet implements AsyncDisposable {
  /** Every pod that it has started, oldest first. */
  readonly history: PodProcess[] = []
  /** Pods with these names are scheduled, but not started. */
  readonly held = new Set<string>()
  /** Crashes, and errors of the stand-in itself. */
  readonly failures: string[] = []
  /** While false, no name resolves. */
  isDnsUp = true
  /** Has the commands `base-kv` and `node`, as the image does. */
  readonly imageBin: string
  /** `NAMESPACE/POD/exec` in it is a shell script that runs its arguments in that pod's environment. */
  readonly podsFolder: string
  /** For a process that resolves names as a pod does. */
  readonly podEnvironment: Readonly<Record<string, string>>
  readonly #plane: ControlPlane
  readonly #abandoned = new Set<string>()
  #loop: Promise<void> = Promise.resolve()
  #isStopped = false
  #records = ''

  private constructor(plane: ControlPlane) {
    this.#plane = plane
    this.imageBin = join(plane.folder, 'bin')
    this.podsFolder = join(plane.folder, 'pods')
    this.podEnvironment = {
      PATH: `${this.imageBin}:${process.env.PATH}`,
      NODE_OPTIONS: `--require ${JSON.stringify(join(root, 'test/harness/kubernetes/pod-dns.cjs'))}`,
      POD_DNS_FILE: join(plane.folder, 'dns.json'),
      BASE_KV_SUPERVISOR: ownEnvironment().BASE_KV_SUPERVISOR!,
      KUBERNETES_SERVICE_HOST: '127.0.0.1',
      KUBERNETES_SERVICE_PORT: String(plane.port),
    }
    mkdirSync(this.imageBin)
    symlinkSync(process.execPath, join(this.imageBin, 'node'))
    const script = `#!/bin/sh\nexec "${process.execPath}" "${root}packages/app/cli/main.mjs" "$@"\n`
    writeFileSync(join(this.imageBin, 'base-kv'), script, { mode: 0o755 })
    openResources.add(this)
  }

  /** @param zones the zone of each machine, by name */
  static async start(plane: ControlPlane, zones: ReadonlyMap<string, string>): Promise<Kubelet> {
    const capacity = { cpu: '64', memory: '256Gi', pods: '100' }
    for (const [name, zone] of zones) {
      const labels = { 'kubernetes.io/hostname': name.split('.')[0], 'topology.kubernetes.io/zone': zone }
      await plane.call('POST', '/api/v1/nodes', {
        metadata: { name, labels },
        status: { capacity, allocatable: capacity },
      })
    }
    const kubelet = new Kubelet(plane)
    await kubelet.#sync()
    kubelet.#loop = kubelet.#syncUntilStopped()
    return kubelet
  }

  /** The latest pod with this name. */
  pod(namespace: string, name: string): PodProcess | undefined {
    return this.history.findLast(({ pod: { metadata } }) => metadata.namespace === namespace && metadata.name === name)
  }

  /** Kills all pods, starts no more in their namespaces, and resets the faults. */
  reset(): void {
    for (const one of this.history) {
      this.#abandoned.add(one.pod.metadata.namespace)
      one.kill()
    }
    this.held.clear()
    this.failures.length = 0
    this.isDnsUp = true
  }

  async [Symbol.asyncDispose](): Promise<void> {
    openResources.delete(this)
    this.#isStopped = true
    await this.#loop
    this.reset()
  }

  async #syncUntilStopped(): Promise<void> {
    while (!this.#isStopped) {
      await this.#sync().catch((thrown: unknown) => this.failures.push(String(thrown)))
      await sleep(SYNC_INTERVAL_MS)
    }
  }

  async #sync(): Promise<void> {
    const [pods, services, claims] = await Promise.all([
      this.#plane.list<Pod>('/api/v1/pods'),
      this.#plane.list<Service>('/api/v1/services'),
      this.#plane.list<Claim>('/api/v1/persistentvolumeclaims'),
    ])
    const tasks: [PodProcess, () => Promise<void>][] = []
    for (const pod of pods.filter(({ spec, metadata }) => spec.nodeName && !this.#abandoned.has(metadata.namespace))) {
      const { name, uid, deletionTimestamp, deletionGracePeriodSeconds = 0 } = pod.metadata
      const known = this.history.find((one) => one.pod.metadata.uid === uid)
      if (deletionTimestamp && !known?.isTerminating) {
        const one = known ?? this.#admit(pod)
        tasks.push([one, () => one.terminate(deletionGracePeriodSeconds)])
      } else if (!known && !this.held.has(name)) {
        const one = this.#admit(pod)
        tasks.push([one, () => one.run()])
      }
    }
    this.#publishNames(pods, services)
    for (const [one, task] of tasks) {
      task().catch((thrown: unknown) =>
        this.failures.push(`${one.pod.metadata.name}: ${String(thrown)}\n${one.output.slice(-2_000)}`),
      )
    }
    for (const claim of claims) if (!claim.spec.volumeName) await this.#provision(claim)
  }

  /** Each pod gets a new loopback address. The API server's port, which is reserved, keeps concurrent runs apart. */
  #admit(pod: Pod): PodProcess {
    const { port } = this.#plane
    const ip = `127.${port >> 8}.${port & 255}.${this.history.length + 1}`
    const folder = join(this.podsFolder, pod.metadata.namespace, pod.metadata.name)
    rmSync(folder, { recursive: true, force: true })
    // As in /etc/hosts, a pod's own name resolves without DNS.
    const { hostname, subdomain } = pod.spec
    const hosts = subdomain ? { [`${hostname}.${subdomain}.${pod.metadata.namespace}.svc.cluster.local`]: [ip] } : {}
    const env = { ...this.podEnvironment, POD_HOSTS: JSON.stringify(hosts) }
    const one = new PodProcess(this.#plane, { pod, ip, folder, env })
    this.history.push(one)
    return one
  }

  /** A Service's name resolves to its pods, because there is no proxy for its own address. */
  #publishNames(pods: readonly Pod[], services: readonly Service[]): void {
    const records: Record<string, string[]> = {}
    const running = this.history.filter((one) => pods.some(({ metadata }) => metadata.uid === one.pod.metadata.uid))
    for (const { metadata, spec } of this.isDnsUp ? services : []) {
      const domain = `${metadata.name}.${metadata.namespace}.svc.cluster.local`
      if (domain === 'kubernetes.default.svc.cluster.local') records[domain] = ['127.0.0.1']
      for (const { pod, ip, isReady, isTerminating } of spec.selector ? running : []) {
        const isSelected = Object.entries(spec.selector!).every(([key, value]) => pod.metadata.labels?.[key] === value)
        if (!isSelected || pod.metadata.namespace !== metadata.namespace) continue
        if (!spec.publishNotReadyAddresses && (!isReady || isTerminating)) continue
        ;(records[domain] ??= []).push(ip)
        if (spec.clusterIP === 'None' && pod.spec.subdomain === metadata.name)
          records[`${pod.spec.hostname}.${domain}`] = [ip]
      }
    }
    if (JSON.stringify(records) === this.#records) return
    this.#records = JSON.stringify(records)
    const file = this.podEnvironment.POD_DNS_FILE!
    writeFileSync(`${file}.new`, this.#records)
    renameSync(`${file}.new`, file)
  }

  async #provision({ metadata: { name, namespace, uid }, spec }: Claim): Promise<void> {
    const { accessModes, resources } = spec
    await this.#plane.call('POST', '/api/v1/persistentvolumes', {
      metadata: { name: uid },
      spec: {
        accessModes,
        capacity: resources.requests,
        csi: { driver: 'test', volumeHandle: uid },
        claimRef: { name, namespace, uid },
      },
    })
    const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`
    const annotations = { 'pv.kubernetes.io/bind-completed': 'yes' }
    await this.#plane.call('PATCH', path, { metadata: { annotations }, spec: { volumeName: uid } })
    await this.#plane.call('PATCH', `${path}/status`, { status: { phase: 'Bound' } })
  }
}
