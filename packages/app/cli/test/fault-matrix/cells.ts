/** The commands of the matrix: when each must refuse, and how to verify its effect otherwise. */
import { expect } from '@jest/globals'
import { sleep } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import type { Result } from '../simulated-cli.ts'
import { type Fault, type FaultName, SERVICES } from './faults.ts'
import { HOME, type Site, tenant } from './site.ts'

export interface Turn extends Site {
  /** Null once the fault is remedied. */
  fault: Fault | null
  /** Counts the passes through the matrix. */
  pass: number
  directory: string
}

export interface Cell {
  /** `CLIENT`, `DIR` and `RANGE` stand for a session or topic, a new directory and the ID of the first range. */
  readonly line: string
  /** It must succeed under all other faults. */
  readonly refusedUnder?: readonly FaultName[]
  readonly skippedUnder?: readonly FaultName[]
  /** Exit codes besides 0 that mean success. */
  readonly codes?: readonly number[]
  readonly needsBalancer?: true
  /** Runs only if the command is to succeed. */
  before?(site: Turn): unknown
  /** Verifies the effect, and undoes it. */
  verify(site: Turn, result: Result): unknown
  /** Verifies what `Site.state` does not cover. */
  unchanged?(site: Turn): unknown
}

const N1_AWAY: FaultName[] = ['dead node', 'hung node', 'hung disk', 'cut-off node', 'lost range']
const NO_QUORUM: FaultName[] = ['corrupt majority']
const KV_OUTAGE: FaultName[] = [...NO_QUORUM, 'lost range']

const prints = (line: string, pattern: RegExp, refusedUnder: FaultName[] = []): Cell => ({
  line,
  refusedUnder,
  verify: (_, { stdout }) => expect(stdout).toMatch(pattern),
})

/** The healthy nodes n2 to n4, each on a line that matches. */
const listsHealthy = (word: string) => new RegExp(['n2', 'n3', 'n4'].map((name) => `\\b${name} .*${word}`).join('[^]*'))

const inspection: Cell[] = [
  {
    line: 'status',
    codes: [69],
    verify({ fault }, { code, stdout }) {
      expect(stdout).toMatch(fault?.symptom ?? /^healthy/)
      expect(code).toBe(fault?.isOutage ? 69 : 0)
    },
  },
  prints('members', listsHealthy('alive')),
  prints('landscape', listsHealthy(' up ')),
  {
    line: 'range list -o json',
    verify(_, { stdout, stderr }) {
      const isComplete = JSON.parse(stdout).length === 3
      expect(stderr).toMatch(isComplete ? /^$/ : /no reachable node holds keys from "m" on/)
    },
  },
]

const leadAt = (site: Site, key: string, name: string) =>
  until(`${name} leads`, async () => {
    const { node, range } = await site.c.leaderOf(key)
    if (node.name !== name) await site.c.client.transfer({ rangeId: range.id, to: name, pinMs: 0 })
    return node.name === name
  })

const transfer = (key: string, to: string, refusedUnder: FaultName[]): Cell => ({
  line: `range transfer --key ${key} --to ${to} --pin-for 0`,
  refusedUnder,
  before: (site) => leadAt(site, key, 'n3'),
  async verify(site) {
    await sleep(1_500)
    expect((await site.c.leaderOf(key)).node.name).toBe(to)
  },
})

const replicas = (key: string, voters: string[], refusedUnder: FaultName[]): Cell => ({
  line: `range replicas --key ${key} --voters ${voters.join()} --timeout 5s`,
  refusedUnder,
  async verify(site) {
    expect(await site.membersOf(key)).toEqual(voters)
    await site.c.client.get(key)
  },
})

/** Each pass splits at a lower key, because a merge may be impossible. */
const split = (prefix: string, refusedUnder: FaultName[]): Cell => ({
  line: `range split --key ${prefix}CLIENT --pin-for 0`,
  refusedUnder,
  async verify({ c, pass }) {
    const key = `${prefix}c${pass}`
    expect(Buffer.from((await c.leaderOf(key)).range.boundary!.start!).toString()).toBe(key)
  },
})

const merge = (key: string, left: string, refusedUnder: FaultName[]): Cell => ({
  line: `range merge --key ${key} --timeout 5s`,
  refusedUnder,
  async verify({ c }) {
    await until('one range has both keys', () =>
      c.running.some((n) => n.rangeAt(key) && n.rangeAt(key) === n.rangeAt(left)),
    )
    await c.client.split({ key, pinMs: 0 })
    await sleep(1_000)
  },
})

const rangeChanges: Cell[] = [
  transfer('a', 'n2', NO_QUORUM),
  // A slow node may accept the leadership, and gives way again with its next write.
  { ...transfer('x', 'n1', [...N1_AWAY, ...NO_QUORUM, 'low disk']), skippedUnder: ['slow disk', 'lossy links'] },
  merge('g', 'f', [...N1_AWAY, ...NO_QUORUM, 'low disks']),
  merge('m', 'h', [...N1_AWAY, ...NO_QUORUM, 'low disks']),
  prints('range compact --key a --node n3', /n3 .*compacted/),
  prints('range compact --node n1', /n1 .*compacted/, ['dead node', 'hung node', 'lost range']),
  prints('range compact --key x --node n3', /n3 .*compacted/, ['lost range']),
]

/** These leave the ranges changed, so they run after all others. */
export const lastingCells: Cell[] = [
  replicas('h', ['n2', 'n3', 'n4'], NO_QUORUM),
  // The right range has to move to the sick node.
  merge('g', 'f', [...N1_AWAY, ...NO_QUORUM, 'low disk', 'low disks']),
  replicas('h', ['n2', 'n3', 'n4'], NO_QUORUM),
  // A new replica on the sick node.
  replicas('h', HOME, [...N1_AWAY, ...NO_QUORUM, 'low disk', 'low disks']),
  // A quorum that needs the sick node.
  replicas('x', ['n1', 'n3'], [...N1_AWAY, ...NO_QUORUM]),
  split('b', [...NO_QUORUM, 'low disks']),
  split('y', [...KV_OUTAGE, 'low disks']),
]

const drain = (name: string, refusedUnder: FaultName[]): Cell => ({
  line: `node drain ${name} --timeout 20s`,
  refusedUnder,
  async verify(site) {
    if (site.c.named(name).up) expect(site.replicasOf(name).filter(({ isLeader }) => isLeader)).toEqual([])
    // The commands wait for one other node, which need not be the one that is asked.
    await until('the node is drained', async () => (await site.lifecycleOf(name)) === 'drained')
    expect((await site.run('status')).stdout).toContain(`node ${name} is drained`)
    await site.ok(`node undrain ${name} --timeout 20s`)
    await until('the node is active', async () => (await site.lifecycleOf(name)) === 'active')
  },
})

const lifecycle: Cell[] = [
  drain('n2', []),
  drain('n1', []),
  prints('node can-stop n1', /n1 can stop/, KV_OUTAGE),
  prints('node can-stop n2', /n2 can stop/, [...N1_AWAY, ...NO_QUORUM, 'low disk', 'slow disk', 'lossy links']),
]

/** A recovery that is not needed, or that names a running node, must change nothing. */
const needlessRecovery = (line: string, answer: RegExp): Cell => {
  let state: unknown
  return {
    line,
    skippedUnder: NO_QUORUM,
    codes: [2, 69],
    before: async (site) => (await sleep(1_500), (state = site.state())),
    verify(site, { stdout, stderr }) {
      expect(stdout + stderr).toMatch(answer)
      expect(site.state()).toEqual(state)
    },
  }
}

const recoveries: Cell[] = [
  needlessRecovery('range recover --range RANGE --node n3 --accept-data-loss --lost n1', /has a leader/),
  needlessRecovery('cluster recover --accept-data-loss', /No reachable range has lost its quorum/),
  needlessRecovery('cluster recover --lost n2 --accept-data-loss', /node n2 is running/),
]

const decommission = (name: string, refusedUnder: FaultName[]): Cell => ({
  line: `node decommission ${name} --timeout 60s`,
  refusedUnder,
  needsBalancer: true,
  async verify(site) {
    const stores = [...site.c.named(name).daemon.stores.values()].map(({ id }) => id)
    const others = site.c.running.filter((node) => node.name !== name)
    const leaders = others.flatMap((node) => site.replicasOf(node.name)).filter(({ isLeader }) => isLeader)
    expect(leaders.length).toBeGreaterThan(3)
    expect(leaders.flatMap(({ members }) => members).filter(({ store }) => stores.includes(store))).toEqual([])
    await site.ok(`node undrain ${name}`)
  },
})

/** These move many replicas, so they run once, as the last commands under the fault. */
export const finalCells: Cell[] = [
  // Without a quorum, the request for the empty n4 is accepted, and waits for the ranges to be served. With lossy links,
  // the balancer keeps n4 in any range that would otherwise depend on n1.
  {
    ...decommission('n4', ['lost range', 'hung disk', 'low disk', 'low disks']),
    skippedUnder: [...NO_QUORUM, 'lossy links'],
  },
  // With low disks, the outcome depends on which node the balancers have relieved.
  { ...decommission('n1', KV_OUTAGE), skippedUnder: ['low disks'] },
]

const RULES = '/store/balancer/rules?store_name=kv.store&balancer_factory_class=range-split'
const PINS = '/store/balancer/pins?store_name=kv.store'
const eventually = (site: Site, path: string, check: (json: Awaited<ReturnType<Site['json']>>) => boolean) =>
  until(`the change at ${path}`, async () => check(await site.admin(path)), 5_000)

const toggle = (word: string): Cell => ({
  line: `balancer ${word} range-merge`,
  verify: (site) =>
    until(`${word}d`, async () => listsHealthy(`${word}d`).test(await site.ok('balancer state range-merge')), 5_000),
})

const pin = (flags: string, count: number, refusedUnder: FaultName[]): Cell => ({
  line: `balancer pin ${flags}`,
  refusedUnder,
  async verify(site) {
    await eventually(site, PINS, (pins) => pins.length >= count)
    const { length } = await site.json('balancer pins')
    expect(length).toBeGreaterThanOrEqual(count)
    expect(await site.ok('balancer unpin --all')).toContain(`removed ${length} pin`)
    await eventually(site, PINS, (pins) => pins.length === 0)
  },
})

const balancers: Cell[] = [
  prints('balancer list', /replica-count +disabled/),
  prints('balancer list --service retain.store', /replica-count +enabled/, ['lost service']),
  prints('balancer state replica-count', listsHealthy('disabled')),
  toggle('enable'),
  toggle('disable'),
  {
    line: 'balancer rules set range-split maxRangesPerStore=77',
    verify: (site) => eventually(site, RULES, (rules) => rules.maxRangesPerStore === 77),
  },
  prints('balancer rules get range-split', /maxRangesPerStore +77/),
  {
    line: 'balancer rules unset range-split',
    verify: (site) => eventually(site, RULES, ({ code }) => code === 'NotFound'),
  },
  {
    line: 'balancer plan -o json',
    verify: (_, { stdout }) =>
      expect(JSON.parse(stdout).landscape).toContainEqual(expect.objectContaining({ node: 'n3' })),
  },
  prints('balancer log', /UTC +NODE/),
  prints('balancer why --range RANGE', /replica-count/),
  prints('balancer what-if --lose-node n4', /n4 .*-> lost/),
  pin('--range RANGE --kind leader', 1, NO_QUORUM),
  pin('--all --kind split', 2, KV_OUTAGE),
]

const backup = (flags: string, refusedUnder: FaultName[], services: (site: Turn) => number): Cell => ({
  line: `backup create DIR --timeout 3s${flags}`,
  refusedUnder,
  async verify(site, { stderr }) {
    const verified = await site.json(`backup verify ${site.directory}`)
    expect(verified.services.length).toBeGreaterThanOrEqual(services(site))
    expect(verified.missing.length > 0).toBe(flags.includes('partial') && site.fault?.isOutage === true)
    expect(stderr.includes('the backup lacks')).toBe(verified.missing.length > 0)
  },
})

const backups: Cell[] = [
  backup('', [...KV_OUTAGE, 'lost service'], () => SERVICES.length),
  backup(' --service inbox.store', [], () => 1),
  backup(' --allow-partial', [], () => 2),
]

async function stored(site: Turn) {
  const { inboxes, retained, close } = site.brokerState()
  const client = `c${site.pass}`
  return {
    hasSession: async () => Boolean((await inboxes.getSession({ tenant, client }).finally(close)).session),
    hasMessage: async () => (await retained.match({ tenant, filter: client }).finally(close)).messages!.length > 0,
  }
}

const brokers: Cell[] = [
  prints('mqtt subscription match kept', /kept +kept/, ['lost service']),
  prints('mqtt session list', /kept/),
  prints('mqtt session show kept', /FILTER[^]*kept/),
  {
    line: 'mqtt session del CLIENT',
    verify: async (site) => expect(await (await stored(site)).hasSession()).toBe(false),
    unchanged: async (site) => expect(await (await stored(site)).hasSession()).toBe(true),
  },
  prints('mqtt retained list', /kept/, ['lost service']),
  prints('mqtt retained get kept', /payload/, ['lost service']),
  {
    line: 'mqtt retained del CLIENT',
    refusedUnder: ['lost service'],
    verify: async (site) => expect(await (await stored(site)).hasMessage()).toBe(false),
  },
]

export const cells: Cell[] = [
  ...inspection,
  ...rangeChanges,
  ...lifecycle,
  ...recoveries,
  ...balancers,
  ...backups,
  ...brokers,
]
