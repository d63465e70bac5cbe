import { expect, test } from '@jest/globals'
import { ReplicaGc } from '../src/replicas/replica-gc.ts'

test('every leaderless replica gets a query, however many there are', () => {
  const self = { store: 'here', replica: 1 }
  const awake = Array.from({ length: 2_000 }, (_, id) => ({
    id: `${id}`,
    self,
    boundary: null,
    members: [],
    driver: { leaderlessMs: Infinity },
  }))
  const asked: string[] = []
  const send = (_to: string, _name: string, { range }: { range: string }) => asked.push(range)
  const context = { send, id: 'here', electionTimeoutMs: 1_000, hibernation: { awake }, reachable: () => ['peer'] }
  const gc = new ReplicaGc(context as never, { corrupt: new Map() } as never, {} as never)
  for (let scan = 0; scan < 32; scan++) gc.tick(scan * 1_000)
  expect(asked).toHaveLength(32 * 64)
  expect(new Set(asked).size).toBe(awake.length)
})
