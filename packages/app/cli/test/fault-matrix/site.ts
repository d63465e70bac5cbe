/** The cluster of the fault matrix, and what a test can observe of it without the command under test. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openBrokerState } from '@base-kv/state-client'
import { type ClusterNode, currentSimulation, NodeCluster, type Settings, sleep } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import * as cli from '../simulated-cli.ts'

/** One key of each range of kv.store. */
export const KEYS = ['a', 'h', 'x']
export const HOME = ['n1', 'n2', 'n3']
export const tenant = 'mqtt'
/** One session and one retained message for each run of a command that deletes them. */
const CLIENTS = ['kept', 'c0', 'c1', 'c2']

/** A dead node keeps its replicas until the test ends the fault. */
const settings: Settings = Object.fromEntries(
  ['kvStore', 'distWorker', 'inboxStore', 'retainStore'].map((service) => [
    `${service}Config.balanceConfig.balancers`,
    { 'replica-count': { replaceDeadAfterMs: 3_600_000 } },
  ]),
)

/** n1, n2 and n3 hold every range, and n4 is empty. */
export class Site {
  readonly c: NodeCluster
  /** The order in which commands get the nodes. */
  endpoints: readonly ClusterNode[] = []
  readonly #backups = mkdtempSync(join(tmpdir(), 'base-kv-matrix-'))
  #directories = 0

  constructor(stores: readonly string[]) {
    this.c = new NodeCluster(3, { settings: { ...settings, stores } })
    currentSimulation().defer(() => rmSync(this.#backups, { recursive: true }))
  }

  async open(): Promise<this> {
    const { c } = this
    await Promise.all(c.nodes.map((node) => node.start()))
    for (const key of ['g', 'm']) await until('the split', () => c.client.split({ key, pinMs: 0 }))
    for (const key of KEYS) await c.client.put(key, 'old')
    // It would move replicas to n4.
    await cli.ok(c, 'balancer disable replica-count')
    await c.add().start()
    this.endpoints = [...c.nodes]
    await sleep(3_000)
    return this
  }

  start = (line: string) => cli.start(this.c, this.#complete(line))
  run = (line: string) => cli.run(this.c, this.#complete(line))
  ok = (line: string) => cli.ok(this.c, this.#complete(line))
  json = async (line: string) => JSON.parse(await this.ok(`${line} -o json`))

  /** The admin API of a node that no fault affects. */
  async admin(path: string) {
    return (await this.c.named('n3').admin.request<Awaited<ReturnType<Site['json']>>>(path)).json
  }

  async lifecycleOf(name: string): Promise<string> {
    return (await this.admin(`/node/progress?node=${name}`)).lifecycle
  }

  /** The replicas of a node, in all services. */
  replicasOf(name: string) {
    return [...this.c.named(name).daemon.stores.values()].flatMap((store) => [...store.ranges])
  }

  /** The members of a range as its leader has them. Learners are marked with `+`, and the next voters with `>`. */
  async membersOf(key: string): Promise<string[]> {
    return this.showMembers((await this.c.leaderOf(key)).range.describe().config)
  }

  showMembers({ voters, learners, nextVoters }: Record<'voters' | 'learners' | 'nextVoters', readonly string[]>) {
    const names = (mark: string, stores: readonly string[]) =>
      stores.map((store) => mark + (this.c.nodes.find(({ id }) => id === store)?.name ?? store)).sort()
    return [...names('', voters), ...names('+', learners), ...names('>', nextVoters)]
  }

  async setVoters(key: string, voters: readonly string[]): Promise<void> {
    const { range } = await this.c.leaderOf(key)
    await this.c.openClient().changeReplicas({ rangeId: range.id, voters, timeoutMs: 60_000 })
  }

  /** Lets the balancer move the replicas of kv.store while `work` runs. */
  async withBalancer<T>(work: () => Promise<T>): Promise<T> {
    await this.ok('balancer enable replica-count')
    await sleep(1_000)
    try {
      return await work()
    } finally {
      await this.ok('balancer disable replica-count')
    }
  }

  /** Everything that a refused command must leave as it is: ranges, durable registers and backup files. */
  state() {
    const ranges = this.c.running.flatMap(({ name, store }) =>
      store.describe().ranges.map(({ id, ver, config }) => [name, id, ver, this.showMembers(config)]),
    )
    const registers = this.c.nodes.map(({ disk }) => disk.files.get('/sim/proposals.json'))
    return { ranges, registers, backups: readdirSync(this.#backups) }
  }

  newDirectory = () => join(this.#backups, String(++this.#directories))

  brokerState = () =>
    openBrokerState({ endpoints: this.c.running.map(({ address }) => address), timeoutMs: 20_000 }, this.c.clientDeps)

  async fillBrokerState(): Promise<void> {
    const { inboxes, routes, retained, close } = this.brokerState()
    for (const client of CLIENTS) {
      const subscriptions = [{ filter: client }]
      const { stamp } = await inboxes.subscribe({ tenant, client, create: true, expirySeconds: 86_400, subscriptions })
      await routes.add({ tenant, routes: [{ filter: client, receiver: client, incarnation: stamp! }] })
      await retained.retain({ tenant, messages: [{ topic: client, packet: Buffer.from('payload') }] })
    }
    close()
  }

  #complete(line: string): string {
    const endpoints = line.startsWith('backup verify')
      ? ''
      : ` --endpoints ${this.endpoints.map((n) => n.address).join()}`
    return `${line}${line.includes(' -o ') ? '' : ' -o table'}${endpoints}`
  }
}
