/** Runs one pod as processes: init containers, its one container, probes, the preStop hook and signals. */
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ApiError, type ControlPlane } from './control-plane.ts'
import type { Container, Pod, Probe } from './objects.ts'
import { createSandbox, type Sandbox, type SandboxOptions } from './pod-sandbox.ts'

const shellQuote = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`

export class PodProcess {
  readonly pod: Pod
  readonly ip: string
  /** Of all its processes. */
  output = ''
  isReady = false
  /** Set once the container has exited. The pod is never restarted, so that a crash cannot go unnoticed. */
  exitCode: number | undefined
  preStopExitCode: number | undefined
  isTerminating = false
  readonly #plane: ControlPlane
  readonly #options: SandboxOptions
  readonly #container: Container
  readonly #children = new Set<ChildProcess>()
  #main: { readonly sandbox: Sandbox; readonly child: ChildProcess; readonly exited: Promise<number> } | undefined
  #running: Promise<void> = Promise.resolve()
  #isKilled = false

  constructor(plane: ControlPlane, options: SandboxOptions) {
    this.#plane = plane
    this.#options = options
    this.pod = options.pod
    this.ip = options.ip
    this.#container = this.pod.spec.containers[0]!
  }

  get env(): Readonly<Record<string, string>> | undefined {
    return this.#main?.sandbox.env
  }

  /** Resolves when the container has exited. @throws if the pod cannot be set up, or fails without being told to stop */
  run(): Promise<void> {
    return (this.#running = this.#run())
  }

  /** Stops the pod as the kubelet does, and removes its object. */
  async terminate(graceSeconds: number): Promise<void> {
    this.isTerminating = true
    const timer = setTimeout(() => this.kill(), graceSeconds * 1_000).unref()
    const preStop = this.#container.lifecycle?.preStop.exec.command
    if (preStop && this.#main && this.exitCode === undefined) {
      this.preStopExitCode = await this.#spawn(this.#main.sandbox, preStop).exited
    }
    this.#main?.child.kill('SIGTERM')
    await this.#running.catch(() => {})
    clearTimeout(timer)
    await this.#call('DELETE', '', { gracePeriodSeconds: 0, preconditions: { uid: this.pod.metadata.uid } })
  }

  kill(): void {
    this.#isKilled = true
    for (const { pid } of this.#children) {
      try {
        process.kill(-pid!, 'SIGKILL')
      } catch {
        // The process group has just ended.
      }
    }
  }

  async #run(): Promise<void> {
    const { folder } = this.#options
    mkdirSync(folder, { recursive: true })
    for (const container of this.pod.spec.initContainers ?? []) {
      const sandbox = await createSandbox(this.#plane, this.#options, container)
      if ((await this.#spawn(sandbox, container.command).exited) !== 0) throw new Error(`${container.name} failed`)
    }
    const sandbox = await createSandbox(this.#plane, this.#options, this.#container)
    if (this.isTerminating || this.#isKilled) return this.#report('Failed')
    const variables = Object.entries(sandbox.env).map(([name, value]) => shellQuote(`${name}=${value}`))
    writeFileSync(join(folder, 'exec'), `exec env -i ${variables.join(' ')} "$@"\n`)
    this.#main = { sandbox, ...this.#spawn(sandbox, [...this.#container.command, ...(this.#container.args ?? [])]) }
    const exited = this.#main.exited.then((code) => (this.exitCode = code))
    await this.#report('Running')
    await this.#probeUntil(exited)
    const code = await exited
    this.isReady = false
    await this.#report(code === 0 ? 'Succeeded' : 'Failed')
    const isExpected = this.#isKilled || this.pod.spec.restartPolicy === 'Never' || (this.isTerminating && code === 0)
    if (!isExpected) throw new Error(`exited with code ${code}`)
  }

  async #probeUntil(exited: Promise<unknown>): Promise<void> {
    const { startupProbe, readinessProbe, livenessProbe } = this.#container
    if (!startupProbe || !readinessProbe || !livenessProbe) return
    const pause = ({ periodSeconds }: Probe) => Promise.race([exited, sleep(periodSeconds * 1_000, 0, { ref: false })])
    while (this.exitCode === undefined && !(await this.#passes(startupProbe))) await pause(startupProbe)
    for (let unready = 0, unhealthy = 0; this.exitCode === undefined; await pause(readinessProbe)) {
      unready = (await this.#passes(readinessProbe)) ? 0 : unready + 1
      unhealthy = (await this.#passes(livenessProbe)) ? 0 : unhealthy + 1
      if (unhealthy >= livenessProbe.failureThreshold) throw new Error('the liveness probe failed')
      const isReady = unready === 0 || (this.isReady && unready < readinessProbe.failureThreshold)
      if (isReady === this.isReady) continue
      this.isReady = isReady
      await this.#report('Running')
    }
  }

  /** Like the kubelet, presents no credentials and accepts any certificate. */
  #passes({ httpGet: { scheme, port, path }, timeoutSeconds }: Probe): Promise<boolean> {
    const { containerPort } = this.#container.ports!.find(({ name }) => name === port)!
    const options = { host: this.ip, port: containerPort, path, agent: false, rejectUnauthorized: false }
    return new Promise((resolve) => {
      const request = (scheme === 'HTTPS' ? https : http).get({ ...options, timeout: timeoutSeconds * 1_000 })
      request.on('response', (response) => resolve(response.resume().statusCode === 200))
      request.on('timeout', () => request.destroy()).on('error', () => resolve(false))
    })
  }

  #spawn(sandbox: Sandbox, words: readonly string[]): { child: ChildProcess; exited: Promise<number> } {
    const [command, ...args] = sandbox.command(words)
    const child = spawn(command!, args, { env: sandbox.env, cwd: this.#options.folder, detached: true })
    this.#children.add(child)
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => (this.output += String(chunk)))
    child.on('error', (error) => (this.output += error.message))
    const exited = new Promise<number>((resolve) => {
      child.on('close', (code) => {
        this.#children.delete(child)
        resolve(code ?? 137)
      })
    })
    return { child, exited }
  }

  #report(phase: string): Promise<void> {
    const ready = {
      type: 'Ready',
      status: this.isReady ? 'True' : 'False',
      lastTransitionTime: new Date().toISOString(),
    }
    return this.#call('PATCH', '/status', {
      metadata: { uid: this.pod.metadata.uid },
      status: { phase, podIP: this.ip, conditions: [ready] },
    })
  }

  async #call(method: string, suffix: string, body: object): Promise<void> {
    const { namespace, name } = this.pod.metadata
    await this.#plane
      .call(method, `/api/v1/namespaces/${namespace}/pods/${name}${suffix}`, body)
      .catch((thrown: unknown) => {
        // The pod is gone, or another has its name.
        if (!(thrown instanceof ApiError && [404, 409, 422].includes(thrown.status))) throw thrown
      })
  }
}
