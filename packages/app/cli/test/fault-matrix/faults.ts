/** The faults of the matrix. Each has a remedy, which the test applies only to commands whose hints name it. */
import { expect } from '@jest/globals'
import { type ClusterNode, sleep } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { HOME, KEYS, type Site } from './site.ts'

export const SERVICES = ['kv.store', 'dist.worker', 'inbox.store', 'retain.store']

export interface Fault {
  /** The services of n1 to n4. Default: all. */
  readonly stores?: readonly string[]
  /** Runs before the broker state is written. */
  prepare?(site: Site): Promise<void>
  /** @returns the node that goes first or last among the endpoints */
  inject(site: Site): ClusterNode | Promise<ClusterNode>
  /** What `status` says. */
  readonly symptom: RegExp
  readonly isOutage?: true
  /** Changes that succeed take longer than the short timeouts with which the others are tried. */
  readonly isSlow?: true
  /** What a hint says if it names the remedy. */
  readonly advice: RegExp
  remedy(site: Site): unknown
}

const n1 = ({ c }: Site) => c.named('n1')

function onN1(site: Site, act: (node: ClusterNode) => void): ClusterNode {
  act(n1(site))
  return n1(site)
}

/** Corrupts every range of kv.store on these nodes. */
async function corrupt({ c }: Site, ...names: string[]): Promise<ClusterNode> {
  const nodes = names.map((name) => c.named(name))
  for (const node of nodes) node.crash()
  for (const node of nodes) for (let flips = 0; flips < 100; flips++) node.disk.corruptLog()
  for (const node of nodes) await node.start()
  return nodes[0]!
}

/** Starts at the preview that `status` suggests, and adds what each answer asks for until the recovery succeeds. */
async function recoverByHints(site: Site, startHost?: () => Promise<void>): Promise<void> {
  const flags = new Map<string, string>()
  const line = () => ['cluster recover', ...[...flags].flat()].join(' ')
  for (let step = 0; ; step++) {
    const { code, stdout, stderr } = await site.run(`${line()} --dry-run`)
    const text = stdout + stderr
    const [, flag, names] = /add (?:them to )?(--lost|--recreate):? (\S+)/.exec(text) ?? []
    if (step > 5) throw new Error(`the hints do not lead to a recovery: ${text}`)
    if (flag) flags.set(flag, names!)
    else if (startHost && text.includes('start a node that has it in its `stores` setting')) await startHost()
    else if (code === 0) break
  }
  await site.ok(`${line()} --accept-data-loss`)
}

/** Restarts lost nodes on empty disks, as `cluster recover` says. */
async function replaceLostNodes(site: Site): Promise<void> {
  for (const node of site.c.nodes.slice(0, 3).filter(({ up }) => !up)) {
    node.disk.wipe()
    await node.start()
  }
  await site.withBalancer(() =>
    until('full replication', async () => {
      await sleep(2_000)
      return (await site.admin('/cluster/health')).status === 'healthy'
    }),
  )
}

async function recoverAndReplace(site: Site): Promise<void> {
  await recoverByHints(site)
  await replaceLostNodes(site)
}

const START = /[Ss]tart (it|its node|the missing nodes|n1)\b/
const RECOVER = /`base-kv cluster recover --dry-run( --lost \S+)?`/
const CHECK = /check its disk, network and CPU|repair it first/
const hangs = new WeakMap<Site, Disposable>()
const APART = ['dist.worker', 'retain.store']

async function addHost({ c }: Site, expected: number): Promise<ClusterNode> {
  const node = c.add()
  node.settings = { stores: ['kv.store', ...APART], 'bootstrap.expect': expected }
  await node.start()
  await sleep(5_000)
  return node
}

export const faults = {
  'dead node': {
    inject: (site) => onN1(site, (node) => node.crash()),
    symptom: /node n1 .* is unreachable/,
    advice: START,
    remedy: (site) => n1(site).start(),
  },
  'hung node': {
    inject: (site) => onN1(site, (node) => node.pause()),
    symptom: /node n1 .* is unreachable/,
    advice: START,
    remedy: (site) => n1(site).resume(),
  },
  'cut-off node': {
    async inject(site) {
      // `status` does not blame the network for the links of a node that has just started.
      await sleep(15_000)
      return onN1(site, (node) => site.c.isolate(node))
    },
    symptom: /node n1 cannot reach n2/,
    advice: /check the network/,
    remedy: ({ c }) => c.heal(),
  },
  'hung disk': {
    async inject(site) {
      hangs.set(site, n1(site).disk.hang())
      // An idle store probes its disk only now and then.
      await sleep(15_000)
      return n1(site)
    },
    symptom: /node n1 has a stalled disk/,
    advice: CHECK,
    remedy: (site) => hangs.get(site)?.[Symbol.dispose](),
  },
  'slow disk': {
    inject: (site) => onN1(site, (node) => node.disk.slow(700)),
    symptom: /node n1 has a slow disk/,
    isSlow: true,
    advice: CHECK,
    remedy: (site) => n1(site).disk.repair(),
  },
  'slow disks': {
    inject: (site) => onN1(site, () => site.c.nodes.forEach(({ disk }) => disk.slow(600))),
    symptom: /node n2 has a slow disk/,
    isSlow: true,
    advice: CHECK,
    remedy: ({ c }) => c.nodes.forEach(({ disk }) => disk.repair()),
  },
  'lossy links': {
    // The leader balancer, which would take the leaders away, is off here.
    async prepare(site) {
      await site.ok('node drain n1')
      await site.ok('node undrain n1')
    },
    inject: (site) => onN1(site, (node) => site.c.degradeLinks(node, { messageBytesMax: 1_400 })),
    symptom: /node n1 has a slow link/,
    advice: CHECK,
    remedy: ({ c }) => c.heal(),
  },
  'low disk': {
    async inject(site) {
      n1(site).disk.fill('low')
      await sleep(3_000)
      // A rejected write makes n1 give up its leadership.
      for (const key of KEYS) await until('a write', async () => (await site.c.client.put(key, 'old'), true))
      return n1(site)
    },
    symptom: /node n1 is low on disk/,
    advice: /free (disk )?space/,
    remedy: (site) => n1(site).disk.repair(),
  },
  'low disks': {
    inject({ c }) {
      for (const name of HOME) c.named(name).disk.fill('low')
      return c.named('n1')
    },
    symptom: /node n2 is low on disk/,
    advice: /\bn[123]\b.*free (disk )?space/s,
    remedy: ({ c }) => c.nodes.forEach(({ disk }) => disk.repair()),
  },
  // The leaders replace the replicas before the first command, so no command may refuse.
  'corrupt store': {
    inject: (site) => corrupt(site, 'n1'),
    symptom: /^healthy/,
    advice: /^$/,
    remedy: (site) => expect(n1(site).logged('corrupt')).toBe(true),
  },
  'corrupt majority': {
    inject: (site) => corrupt(site, 'n1', 'n2'),
    symptom: /has an unusable replica on n1/,
    isOutage: true,
    advice: RECOVER,
    remedy: recoverAndReplace,
  },
  'lost range': {
    async inject(site) {
      await site.setVoters('x', ['n1'])
      await until('one replica is left', () => site.c.nodes.filter((node) => node.rangeAt('x')).length === 1)
      n1(site).crash()
      site.c.giveUp('x')
      return n1(site)
    },
    symptom: /kv.store: no reachable node holds keys from "m" on/,
    isOutage: true,
    advice: new RegExp(`${RECOVER.source}|${START.source}`),
    remedy: recoverAndReplace,
  },
  'lost service': {
    stores: ['kv.store', 'inbox.store'],
    prepare: async (site) => void (await addHost(site, 1)),
    inject({ c }) {
      c.named('n5').crash()
      return c.named('n5')
    },
    symptom: /retain.store: no reachable node holds all keys/,
    isOutage: true,
    advice: RECOVER,
    async remedy(site) {
      await recoverByHints(site, async () => {
        site.endpoints = [...site.endpoints, await addHost(site, 0)]
      })
      await site.fillBrokerState()
    },
  },
} satisfies Record<string, Fault>

export type FaultName = keyof typeof faults

/** The faults that `npm test` runs. The others run in the long tier. */
export const quickFaults: FaultName[] = ['dead node', 'lost range']
