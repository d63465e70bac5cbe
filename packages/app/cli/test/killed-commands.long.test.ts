/**
 * Commands with several phases, killed in each of them or robbed of their coordinating node. The data stays intact, and the
 * job is done or a repeat completes it.
 */
import { existsSync, readdirSync } from 'node:fs'
import { describe, expect } from '@jest/globals'
import { type ClusterNode, sleep, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KEYS, Site } from './fault-matrix/site.ts'
import { KILLED, type RunningCommand } from './simulated-cli.ts'

type Phase = (site: Site, command: RunningCommand) => boolean

interface Procedure {
  /** `DIR` stands for a new directory. */
  readonly line: string
  /** The request whose receiver is the coordinator. */
  readonly request: string
  prepare(site: Site): unknown
  readonly phases: Readonly<Record<string, Phase>>
  isDone(site: Site, directory: string): Promise<boolean> | boolean
}

const sent =
  (name: string): Phase =>
  (_, { calls }) =>
    calls.some((call) => call.name === name)

const replicas = ({ c }: Site) => c.running.flatMap(({ store }) => [...store.ranges].map((range) => range.describe()))
const learnerAdded: Phase = (site) => replicas(site).some(({ config }) => config.learners.length > 0)
const joint: Phase = (site) => replicas(site).some(({ config }) => config.nextVoters.length > 0)

async function leadAll(site: Site, name: string): Promise<void> {
  for (const key of KEYS) {
    const { node, range } = await site.c.leaderOf(key)
    if (node.name !== name) await site.c.client.transfer({ rangeId: range.id, to: name, pinMs: 0 })
  }
}

const leaders = (site: Site, name: string) => site.replicasOf(name).filter(({ isLeader }) => isLeader).length

async function loseMajority(site: Site): Promise<void> {
  for (const name of ['n1', 'n2']) site.c.named(name).crash()
  await sleep(5_000)
}

const isRecovered = async (site: Site) =>
  (await Promise.all(KEYS.map((key) => site.membersOf(key)))).join() === 'n3,n3,n3'
const soleVoters = (site: Site) => replicas(site).filter(({ config }) => config.voters.length === 1).length

const procedures: Record<string, Procedure> = {
  'node drain': {
    line: 'node drain n2',
    request: 'PUT /node/drain',
    prepare: (site) => leadAll(site, 'n2'),
    phases: {
      'the request is sent': sent('PUT /node/drain'),
      'leaders move': (site) => leaders(site, 'n2') < KEYS.length,
    },
    isDone: async (site) => leaders(site, 'n2') === 0 && (await site.lifecycleOf('n2')) === 'drained',
  },
  'node decommission': {
    line: 'node decommission n2 --timeout 2m',
    request: 'PUT /node/decommission',
    async prepare(site) {
      await leadAll(site, 'n1')
      await site.ok('balancer enable replica-count')
    },
    phases: {
      'the request is sent': sent('PUT /node/decommission'),
      'replicas move': (site, command) =>
        site.c.named('n2').store.describe().leaving === 'forGood' && learnerAdded(site, command),
      'it polls': sent('GET /node/progress'),
    },
    isDone: async (site) => !(await Promise.all(KEYS.map((key) => site.membersOf(key)))).join().includes('n2'),
  },
  'range replicas': {
    line: 'range replicas --key h --voters n2,n3,n4',
    request: 'ChangeReplicaConfig',
    prepare: (site) => leadAll(site, 'n1'),
    phases: {
      'a learner is added': learnerAdded,
      'the configuration is joint': joint,
      'the leader has handed over': (site) => !site.c.named('n1').rangeAt('h')?.isLeader,
    },
    isDone: async (site) => (await site.membersOf('h')).join() === 'n2,n3,n4',
  },
  'range merge': {
    line: 'range merge --key m --timeout 20s',
    request: 'Merge',
    async prepare(site) {
      await leadAll(site, 'n2')
      await site.setVoters('x', ['n2', 'n3', 'n4'])
      await sleep(1_000)
    },
    phases: {
      'the right range gets a learner': learnerAdded,
      'its configuration is joint': joint,
      'the left range prepares': (site) => replicas(site).some(({ state }) => state === 'PreparedMerging'),
      'the right range is frozen': (site) => replicas(site).some(({ state }) => state === 'WaitingForMerge'),
    },
    isDone: async ({ c }) => (await c.leaderOf('h')).range.boundary?.end === null,
  },
  'cluster recover': {
    line: 'cluster recover --lost n1,n2 --accept-data-loss',
    request: 'PUT /cluster/recover',
    prepare: loseMajority,
    phases: {
      'it plans': sent('PUT /cluster/recover'),
      'one range is recovered': (site) => soleVoters(site) > 0,
      'all ranges are recovered': (site) => soleVoters(site) === KEYS.length,
    },
    isDone: async (site) =>
      soleVoters(site) === KEYS.length &&
      (await isRecovered(site)) &&
      (await site.lifecycleOf('n1')) === 'decommissioned',
  },
  'backup create': {
    line: 'backup create DIR',
    request: 'Hold',
    prepare: (site) => leadAll(site, 'n1'),
    phases: {
      'writes are paused': sent('Hold'),
      'the views are confirmed': sent('Confirm'),
      'a range is sent': (_, { calls }) => calls.filter(({ name }) => name === 'Read').length === 2,
      'the backup is recorded': sent('Record'),
    },
    async isDone(site, directory) {
      const { code, stdout } = await site.run(`backup verify ${directory} -o json`)
      if (code === 0) expect(JSON.parse(stdout)).toMatchObject({ complete: true, services: [{ keys: KEYS.length }] })
      return code === 0
    },
  },
}

async function expectIntact({ c }: Site): Promise<void> {
  for (const key of KEYS) {
    expect(text(await c.client.get(key))).toBe('old')
    await c.client.put(key, 'old')
  }
}

/** Starts the command, and returns in the given phase. */
async function reach(procedure: Procedure, phase: string) {
  const site = await new Site(['kv.store']).open()
  await procedure.prepare(site)
  const directory = site.newDirectory()
  const command = site.start(procedure.line.replace('DIR', directory))
  while (!procedure.phases[phase]!(site, command)) {
    if (command.hasEnded) throw new Error(`it ended before this phase: ${JSON.stringify(await command.result)}`)
    await sleep(0.2)
  }
  const { address } = command.calls.findLast(({ name }) => name === procedure.request)!
  const coordinator = site.c.nodes.find((node) => node.address === address) as ClusterNode
  return { site, directory, command, coordinator }
}

/** Repeats the command unless the cluster has completed the job by itself. */
async function complete(site: Site, procedure: Procedure, directory: string): Promise<void> {
  await sleep(5_000)
  if (await procedure.isDone(site, directory)) return
  if (existsSync(directory) && readdirSync(directory).length > 0) {
    expect((await site.run(procedure.line.replace('DIR', directory))).stderr).toContain('give a new or empty directory')
    directory = site.newDirectory()
  }
  await site.ok(procedure.line.replace('DIR', directory))
  expect(await procedure.isDone(site, directory)).toBe(true)
}

describe.each(Object.entries(procedures))('%s', (_name, procedure) => {
  const phases = Object.keys(procedure.phases)

  test.each(phases)('is killed when %s', async (phase) => {
    const { site, directory, command } = await reach(procedure, phase)
    command.kill()
    expect((await command.result).code).toBe(KILLED)
    await complete(site, procedure, directory)
    await expectIntact(site)
  })

  test.each(phases)('loses its coordinator when %s', async (phase) => {
    const { site, directory, command, coordinator } = await reach(procedure, phase)
    coordinator.crash()
    const { code, stderr } = await command.result
    if (code === 0) expect(await procedure.isDone(site, directory)).toBe(true)
    else expect(stderr).toMatch(/repeat the command|run the command again|start the node/)
    if (code !== 0) expect(existsSync(directory)).toBe(false)
    await coordinator.start()
    await complete(site, procedure, directory)
    await expectIntact(site)
  })
})

test.each(['hangs', 'is cut off'])('a decommission completes although its coordinator %s', async (fault) => {
  const procedure = procedures['node decommission']!
  let hold: Disposable | undefined
  const polls: Phase = (site, command) => {
    // No replica can finish its move before the fault. An earlier hold would make the command refuse.
    if (learnerAdded(site, command)) hold ??= site.c.named('n4').disk.hold('data')
    return procedure.phases['it polls']!(site, command)
  }
  const { site, command, coordinator } = await reach({ ...procedure, phases: { polls } }, 'polls')
  if (fault === 'hangs') coordinator.pause()
  else site.c.isolate(coordinator)
  hold?.[Symbol.dispose]()
  expect(await command.result).toMatchObject({ code: 0 })
  expect(await procedure.isDone(site, '')).toBe(true)
})

test.each(['lost', 'corrupt'])('range recover restores a %s majority through the sick endpoints', async (fault) => {
  const site = await new Site(['kv.store']).open()
  await loseMajority(site)
  for (const node of fault === 'corrupt' ? site.c.nodes.slice(0, 2) : []) {
    for (let flips = 0; flips < 100; flips++) node.disk.corruptLog()
    await node.start()
  }
  await sleep(3_000)
  const line = 'range recover --all --node n3 --accept-data-loss'
  const { code, stderr } = await site.run(line)
  if (code !== 0) await site.ok(`${line} ${/add (--lost \S+)/.exec(stderr)?.[1]}`)
  await until('every range has one voter', () => isRecovered(site))
  await expectIntact(site)
})
