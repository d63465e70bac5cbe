import { expect, test } from '@jest/globals'
import { KvError, logIndex, type RangeId, type StoreId, storeId, term } from '@base-kv/base'
import type { ReplicaDescriptor } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import type { CallContext } from '@base-kv/rpc'
import { replicaCalls } from '../src/replica-calls.ts'
import type { StoreServiceDeps } from '../src/store-calls.ts'

const [here, there, lost] = [1, 2, 3].map((n) => storeId(`00000000-0000-4000-8000-00000000000${n}`)) as [
  StoreId,
  StoreId,
  StoreId,
]

const described: ReplicaDescriptor = {
  id: '7_0' as RangeId,
  ver: { high: 4, low: 0 },
  boundary: { start: null, end: null },
  state: 'Normal',
  role: 'Follower',
  config: { voters: [here, lost], learners: [], nextVoters: [], nextLearners: [] },
  term: term(4),
  leader: null,
  commit: logIndex(9),
  applied: logIndex(9),
  flushed: logIndex(9),
  lastIndex: logIndex(9),
  lastTerm: term(4),
  snapshotIndex: logIndex(1),
  requestPosition: 0,
  progress: [],
  fact: new Uint8Array(0),
  hints: [],
  replicasDiffer: false,
  damage: '',
}

/** Recovers the range from the local store, while gossip says that a half which no connected store has is led by `leader`. */
async function recoverWhile(leader: StoreId | null, verifyFiles = async (): Promise<void> => {}) {
  let recovered = 0
  const range = {
    ...described,
    members: described.config.voters.map((store) => ({ store })),
    isLeader: true,
    describe: () => described,
    admin: {
      verifyFiles,
      wouldTakeBackFrom: ({ id }: ReplicaDescriptor) => id === '7_5',
      nextCycle: async () => void (range.ver = { high: 2 ** 16 + 4, low: 0 }),
    },
  }
  const store = {
    id: here,
    options: { name: 'kv.store' },
    ranges: [range],
    range: () => range,
    recover: async () => {
      recovered++
      return range
    },
  }
  const deps = {
    stores: new Map([['kv.store', store]]),
    peers: { known: () => [{ store: there, connected: false }], reachable: () => [] },
    directory: { ranges: () => [described, { ...described, id: '7_5', leader }] },
  } as unknown as StoreServiceDeps
  const request = { rangeId: described.id, acceptDataLoss: true, lostStores: [lost] }
  const body = Buffer.from(v1.RecoverRequest.encode(request).finish())
  const call = { storeName: () => 'kv.store' } as unknown as CallContext
  const reply = await new Promise<Uint8Array>((resolve, reject) => {
    const handler = replicaCalls(deps)?.['/basekv.v1.BaseKVStore/Recover']
    handler?.(body, call, (error, answer) => (answer ? resolve(answer) : reject(error ?? new Error('no answer'))))
  })
  const { code, message } = v1.ManagementReply.decode(reply)
  return { code, message, recovered }
}

test('a replica that missed a split is not recovered while the other half is served out of its reach', async () => {
  expect(await recoverWhile(there)).toEqual({
    code: 'TryLater',
    message: expect.stringContaining('range r5 serves keys'),
    recovered: 0,
  })
})

test('a replica with a corrupt table is not recovered', async () => {
  const verifyFiles = (): Promise<void> => Promise.reject(new KvError('Corrupt', 'a block fails its checksum'))
  expect(await recoverWhile(null, verifyFiles)).toMatchObject({ message: 'a block fails its checksum', recovered: 0 })
})

test('a replica that shares a table with a bad sector is recovered', async () => {
  const verifyFiles = (): Promise<void> => Promise.reject(new KvError('StorageFailed', 'cannot read a table: EIO'))
  expect(await recoverWhile(null, verifyFiles)).toMatchObject({ code: 'Ok', recovered: 1 })
})

test.each([lost, null])('it is when that half is led by %s, because no node serves it', async (leader) => {
  expect(await recoverWhile(leader)).toMatchObject({ code: 'Ok', recovered: 1 })
})
