import { expect, test } from '@jest/globals'
import { wholeKeySpace } from '@base-kv/base'
import { DistCommand, DistQuery, SWEEP } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { MemoryDisk, openMemoryStorage } from '@base-kv/storage'
import { passingTopicLimits, tenantKey } from '@base-kv/topics'
import { applied, deps, newReplica, R1 } from '../../../base-kv/storage/test/fixtures.ts'
import { DistCoprocessor, distDefaults } from '../src/index.ts'

test('a match that waits for the disk finds a filter of a new shape that is added after a sweep', async () => {
  const disks = { log: new MemoryDisk(), data: new MemoryDisk() }
  const storage = await openMemoryStorage(disks, { cluster: 'test', onPoison() {} }, deps)
  await storage.createReplica(R1, newReplica())
  const data = storage.data.range(R1)
  const disk = Promise.withResolvers<void>()
  const state = {
    boundary: wholeKeySpace,
    areReadsSlow: true,
    whenLoaded: (_keys, read) => disk.promise.then(read),
    get: (key) => data.get('user', key),
    put: (key, value) => data.put('user', key, value),
    readView: () => data.readView(),
    afterCommit: (hook) => hook({}),
  }
  const worker = new DistCoprocessor({ ...distDefaults, topics: passingTopicLimits }, deps)
  const sweep = () => worker.query(SWEEP, v1.SweepRequest.encode({ nowMs: 1 }).finish(), state)
  const match = async () => {
    const request = v1.MatchTopicsRequest.encode({ tenant: 't', topics: ['a/b'], from: tenantKey('t') }).finish()
    const { routes } = v1.MatchTopicsReply.decode(await worker.query(DistQuery.match, request, state))
    return routes.map(({ route }) => route?.filter)
  }

  await sweep()
  const waiting = match()
  await sweep()
  const add = v1.ChangeRoutesRequest.encode({ tenant: 't', routes: [{ filter: 'a/+', receiver: 'r' }] }).finish()
  worker.mutate(DistCommand.add, worker.complete(DistCommand.add, add), state)
  data.setApplied(applied(2, 1))
  disk.resolve()
  await waiting
  expect(await match()).toEqual(['a/+'])
  await storage.close()
})
