/** The management RPCs of complete nodes: each refusal has its code and reason, and changes nothing. */
import { expect } from '@jest/globals'
import { toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { bytes as key, type ClusterNode, converged, noBalancers, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

type Range = v1.RangeDescriptor.$Properties
type Answer = Pick<v1.ManagementReply, 'code' | 'message' | 'hint'> & { readonly range?: Range | null }

const UNKNOWN_STORE = '00000000-0000-4000-8000-000000000099'

const ver = ({ verHigh, verLow }: Range) => ({ verHigh: verHigh ?? 0, verLow: verLow ?? 0 })
const identity = (range: Range) => ({
  id: range.id,
  ...ver(range),
  start: text(range.startKey),
  end: text(range.endKey),
  config: JSON.stringify(range.config),
})

function callsTo(node: ClusterNode) {
  const channel = node.cluster.channel(node)
  const unary = (method: string, body: Uint8Array) =>
    channel.unary(`/basekv.v1.BaseKVStore/${method}`, body, { deadlineMs: 10_000 })
  /** A refusal comes either in the reply or as the status of the call. */
  const ask = (method: string, body: Uint8Array): Promise<Answer> =>
    unary(method, body).then((reply) => v1.ManagementReply.decode(reply), toKvError)
  return {
    unary,
    ask,
    describe: async (fields: v1.DescribeRequest.$Properties = {}) =>
      v1.DescribeReply.decode(await unary('Describe', v1.DescribeRequest.encode(fields).finish())),
    split: (fields: v1.SplitRequest.$Properties) => ask('Split', v1.SplitRequest.encode(fields).finish()),
    change: (fields: v1.ChangeReplicaConfigRequest.$Properties) =>
      ask('ChangeReplicaConfig', v1.ChangeReplicaConfigRequest.encode(fields).finish()),
    transfer: (fields: v1.TransferLeadershipRequest.$Properties) =>
      ask('TransferLeadership', v1.TransferLeadershipRequest.encode(fields).finish()),
    recover: (fields: v1.RecoverRequest.$Properties) => ask('Recover', v1.RecoverRequest.encode(fields).finish()),
  }
}

/** Three nodes with two ranges that meet at `m`. The calls go to any one node. */
async function startTwoRanges() {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.split({ key: 'm' })
  await converged(c)
  /** The range that contains `at`, as its leader describes it. */
  const described = async (at: string) =>
    (await callsTo((await c.leaderOf(at)).node).describe({ keys: [key(at)] })).store!.ranges![0]!
  const [left, right] = [await described('a'), await described('m')]
  const expectNoChange = async () =>
    expect([await described('a'), await described('m')].map(identity)).toEqual([left, right].map(identity))
  return { c, left, right, expectNoChange, ...callsTo(c.random.pick(c.nodes)) }
}

test('invalid changes are refused', async () => {
  const { c, left, right, expectNoChange, split, change, transfer, recover } = await startTwoRanges()
  const all = c.nodes.map(({ id }) => id)
  const refusals: [string, () => Promise<Answer>, string, RegExp][] = [
    ['a split key that is empty', () => split({ rangeId: left.id! }), 'BadRequest', /empty/],
    [
      'a split key too long',
      () => split({ rangeId: left.id!, splitKey: Buffer.alloc(20_000, 97) }),
      'BadRequest',
      /20000 bytes/,
    ],
    ['a split at the first key', () => split({ rangeId: right.id!, splitKey: key('m') }), 'BadRequest', /first key/],
    ['a split at the first key, by key', () => split({ splitKey: key('m') }), 'BadRequest', /first key/],
    ['a split at the end', () => split({ rangeId: left.id!, splitKey: key('m') }), 'BadRequest', /outside/],
    ['a split after the end', () => split({ rangeId: left.id!, splitKey: key('z') }), 'BadRequest', /outside/],
    ['a split before the start', () => split({ rangeId: right.id!, splitKey: key('a') }), 'BadRequest', /outside/],
    [
      'an invalid range ID',
      () => split({ rangeId: 'nothing', splitKey: key('a') }),
      'BadRequest',
      /not a valid range ID/,
    ],
    ['an unknown range', () => split({ rangeId: '7_7', splitKey: key('a') }), 'TryLater', /no leader/],
    [
      'an old version, split',
      () => split({ rangeId: left.id!, splitKey: key('c'), verHigh: 0, verLow: 1 }),
      'BadVersion',
      /is now at version/,
    ],
    [
      'an old version, members',
      () => change({ rangeId: left.id!, voters: all, verHigh: 0, verLow: 1 }),
      'BadVersion',
      /is now at version/,
    ],
    [
      'an old version, transfer',
      () => transfer({ rangeId: left.id!, storeId: all[0]!, verHigh: 9 }),
      'BadVersion',
      /is now at version/,
    ],
    ['no members', () => change({ rangeId: left.id! }), 'BadRequest', /at least one voter.*removing every replica/],
    ['learners alone', () => change({ rangeId: left.id!, learners: all }), 'BadRequest', /at least one voter/],
    ['a store twice', () => change({ rangeId: left.id!, voters: [...all, all[0]!] }), 'BadRequest', /twice/],
    [
      'a voter and learner',
      () => change({ rangeId: left.id!, voters: all, learners: all.slice(0, 1) }),
      'BadRequest',
      /twice/,
    ],
    [
      'an unknown store',
      () => change({ rangeId: left.id!, voters: [...all, UNKNOWN_STORE] }),
      'NotFound',
      /unknown store/,
    ],
    ['an invalid store ID', () => change({ rangeId: left.id!, voters: ['n1'] }), 'BadRequest', /not a valid store ID/],
    [
      'a transfer to an unknown store',
      () => transfer({ rangeId: left.id!, storeId: UNKNOWN_STORE }),
      'BadRequest',
      /not a voter/,
    ],
    ['a transfer without a target', () => transfer({ rangeId: left.id! }), 'BadRequest', /not a valid store ID/],
    [
      'a transfer to the leader',
      () => transfer({ rangeId: left.id!, storeId: left.leader! }),
      'BadRequest',
      /already the leader/,
    ],
    ['recover without consent', () => recover({ rangeId: left.id! }), 'BadRequest', /may lose/],
    ['recover with a leader', () => recover({ rangeId: left.id!, acceptDataLoss: true }), 'BadRequest', /has a leader/],
    [
      'recover with reachable stores as lost',
      () => recover({ rangeId: left.id!, acceptDataLoss: true, lostStores: all }),
      'BadRequest',
      /lost|not one of the other members/,
    ],
    ['recover of an unknown range', () => recover({ rangeId: '7_7', acceptDataLoss: true }), 'NotFound', /no replica/],
  ]
  for (const [what, act, code, reason] of refusals) {
    const answer = await act()
    expect([what, answer.code, `${answer.message}; ${answer.hint}`]).toEqual([
      what,
      code,
      expect.stringMatching(reason),
    ])
    // A refusal for an old version carries the current descriptor.
    if (code === 'BadVersion') expect(identity(answer.range ?? {})).toEqual(identity(left))
  }
  await expectNoChange()
})

test('malformed requests are refused', async () => {
  const { ask, expectNoChange } = await startTwoRanges()
  for (const method of ['Split', 'Recover', 'ZombieQuit', 'Bootstrap', 'ChangeReplicaConfig', 'TransferLeadership']) {
    expect([method, (await ask(method, Buffer.from([0xff, 0xff, 0xff]))).code]).toEqual([method, 'BadRequest'])
  }
  await expectNoChange()
})

test('of two concurrent splits at the same version, one is refused', async () => {
  const { c, right, split } = await startTwoRanges()
  const answers = await Promise.all(
    ['p', 'q'].map((at) => split({ rangeId: right.id!, splitKey: key(at), ...ver(right) })),
  )
  expect(answers.filter(({ code }) => code === 'Ok')).toHaveLength(1)
  expect(['BadVersion', 'TryLater']).toContain(answers.find(({ code }) => code !== 'Ok')?.code)
  await converged(c)
  expect(await c.ranges()).toHaveLength(3)
})

test('Bootstrap of a store that has an epoch returns it, and ZombieQuit of a member does nothing', async () => {
  const { left, unary } = await startTwoRanges()
  const bootstrap = async (fields: v1.BootstrapRequest.$Properties) =>
    v1.BootstrapReply.decode(await unary('Bootstrap', v1.BootstrapRequest.encode(fields).finish()))
  expect(await bootstrap({})).toMatchObject({ held: true, confirmed: true, rangeId: left.id })
  expect(await bootstrap({ rangeId: '7_0' })).toMatchObject({ held: false, rangeId: left.id })
  const quit = v1.ZombieQuitRequest.encode({ rangeId: left.id! }).finish()
  expect(v1.ZombieQuitReply.decode(await unary('ZombieQuit', quit))).toMatchObject({ code: 'Ok', quit: false })
})

test('while a membership change is in progress, other changes of the range are refused', async () => {
  const { c, left } = await startTwoRanges()
  const rangeId = left.id!
  const { node: leader, range } = await c.leaderOf('a')
  const away = c.follower(leader)
  const staying = c.others(away).map(({ id }) => id)
  await c.client.changeReplicas({ rangeId, voters: staying })
  const hold = away.disk.hold()
  const moving = c.client.changeReplicas({ rangeId, voters: [...staying, away.id], timeoutMs: 60_000 })
  await until('the new replica is a learner', () => range.describe().config.learners.length === 1)
  const { split, change } = callsTo(c.random.pick(c.others(away)))
  expect(await split({ rangeId, splitKey: key('c') })).toMatchObject({
    code: 'TryLater',
    message: expect.stringContaining('in progress'),
  })
  expect(await change({ rangeId, voters: staying })).toMatchObject({ code: 'TryLater' })
  hold[Symbol.dispose]()
  await moving
  await c.client.split({ key: 'c' })
})
