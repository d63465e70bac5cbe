import { expect, test } from '@jest/globals'
import { replicaId, storeId } from '@base-kv/base'
import type { Member } from '@base-kv/raft'
import { SenderPolicy } from '../src/snapshot/sender-policy.ts'

const [leader, follower] = [1, 2].map((number): Member => ({
  store: storeId(`00000000-0000-4000-8000-00000000000${number}`),
  replica: replicaId(1),
})) as [Member, Member]
const sources = [follower, leader]

/** A policy whose first pull, from the follower, has failed after it brought data. */
function afterFailure(isResumable: boolean): SenderPolicy {
  const policy = new SenderPolicy()
  expect(policy.begin(leader, sources, undefined, 0).member).toBe(follower)
  policy.onHeader()
  policy.onData(10)
  policy.onFailure(isResumable)
  return policy
}

test('a follower whose copy must start again is abandoned for the leader, until a snapshot is installed', () => {
  const policy = afterFailure(false)
  expect(policy.begin(leader, sources, undefined, 20).member).toBe(leader)
  policy.onInstall()
  expect(policy.begin(leader, sources, undefined, 30).member).toBe(follower)
})

test('a follower whose copy can resume is asked again', () => {
  expect(afterFailure(true).begin(leader, sources, follower, 20).member).toBe(follower)
})
