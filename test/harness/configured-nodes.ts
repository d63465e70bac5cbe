/** Nodes started one by one with `node start --config`, each with settings of its own. Node `i` is named `n<i>`. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ClusterHealth, type KvClient, openClient } from '@base-kv/client'
import { freeBasePort, until } from '@base-kv/test-kit'
import { adminCall } from './admin-call.ts'
import { type Ended, runCli, type RunningCli, startCli } from './cli.ts'
import { temporaryFolder } from './temporary-folder.ts'

export class ConfiguredNodes implements AsyncDisposable {
  readonly #folder = temporaryFolder()
  readonly #processes = new Map<number, RunningCli>()
  readonly #clients: KvClient[] = []
  readonly #basePort: number
  readonly #env: Record<string, string>

  private constructor(basePort: number, env: Record<string, string>) {
    this.#basePort = basePort
    this.#env = env
  }

  /** @param env for every node and command */
  static async reserve(count: number, stores = 'kv.store', env: Record<string, string> = {}): Promise<ConfiguredNodes> {
    return new ConfiguredNodes(await freeBasePort(count), { BASE_KV_STORES: stores, ...env })
  }

  port = (i: number): number => this.#basePort + i
  address = (i: number): string => `127.0.0.1:${this.port(i)}`
  admin = (i: number): string => `127.0.0.1:${this.port(i) + 390}`
  dataDir = (i: number): string => join(this.#folder.path, `n${i}`)

  start(i: number, { seeds = [1, 2, 3], expect = 3, name = `n${i}`, bind = this.address(i) } = {}): RunningCli {
    const config = {
      node: { name },
      cluster: { name: `test-${this.#basePort}`, seeds: seeds.map(this.address) },
      bootstrap: { expect },
      dataDir: this.dataDir(i),
      rpc: { bind },
      admin: { bind: this.admin(i) },
      storage: { ballastBytes: 0 },
    }
    const file = `${this.dataDir(i)}.yaml`
    writeFileSync(file, JSON.stringify(config))
    const node = startCli(['node', 'start', '--config', file], {
      env: this.#env,
      withinMs: 600_000,
    })
    this.#processes.set(i, node)
    return node
  }

  signal(i: number, signal: NodeJS.Signals): void {
    this.#processes.get(i)!.child.kill(signal)
  }

  async stop(i: number, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.signal(i, signal)
    await this.#processes.get(i)!.ended
  }

  async wipe(i: number): Promise<void> {
    await this.stop(i, 'SIGKILL')
    rmSync(this.dataDir(i), { recursive: true })
  }

  async ready(...nodes: number[]): Promise<void> {
    for (const i of nodes) {
      await until(`n${i} is ready`, async () => {
        const { status, text } = await adminCall(this.admin(i), '/readyz?strict')
        if (status !== 200) throw new Error(text)
        return true
      })
    }
  }

  /** Waits until the health summary of node `i` matches. */
  health(i: number, summary: RegExp): Promise<ClusterHealth> {
    return until(`n${i} reports ${summary}`, async () => {
      const { json, text } = await adminCall<ClusterHealth>(this.admin(i), '/cluster/health')
      if (!summary.test(json.summary)) throw new Error(text)
      return json
    })
  }

  client(...nodes: number[]): KvClient {
    const client = openClient({ endpoints: nodes.map(this.address), timeoutMs: 30_000 })
    this.#clients.push(client)
    return client
  }

  /** Runs a command against every node that was ever started. */
  run(command: string): Promise<Ended> {
    const env = { ...this.#env, BASE_KV_ENDPOINTS: [...this.#processes.keys()].map(this.address).join() }
    return runCli(command.split(' '), { env, withinMs: 110_000 })
  }

  /** @returns standard output @throws if the command fails */
  async ok(command: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(command)
    if (code !== 0) throw new Error(`${command}: exit code ${code}\n${stdout}\n${stderr}`)
    return stdout
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients) client.close()
    await Promise.all([...this.#processes.keys()].map((i) => this.stop(i, 'SIGKILL')))
    this.#folder.remove()
  }
}
