import { expect, test } from '@jest/globals'
import { logIndex, rangeId, storeId, term } from '@base-kv/base'
import { decodeMergeMessage, encodeMergeMessage, MergeMessageKind } from '@base-kv/range'
import { MergeHandler } from '../src/change/merge-handler.ts'
import type { ReplicaRegistry } from '../src/replicas/replica-registry.ts'

const [HERE, THERE] = [1, 2].map((n) => storeId(`00000000-0000-4000-8000-00000000000${n}`)) as [never, never]
const [LEFT, GONE, UNKNOWN] = [1n, 2n, 3n].map((n) => rangeId(1n, n)) as [never, never, never]

test('any store that knows of an absorbed range answers its thaw, so that the merger stops asking', () => {
  const sent: { to: string; range: string; payload: Uint8Array }[] = []
  const merges = new MergeHandler(
    {
      id: HERE,
      storage: { log: { wasAbsorbed: (range: string) => range === GONE } },
      send: (to: string, _name: string, message: { range: string; payload: Uint8Array }) =>
        sent.push({ to, ...message }),
    } as never,
    { ranges: new Map() } as unknown as ReplicaRegistry,
  )
  const thaw = {
    kind: MergeMessageKind.thaw,
    from: LEFT,
    task: logIndex(7),
    ver: { high: 3, low: 1 },
    at: { index: logIndex(0), term: term(0) },
    durable: false,
  }
  for (const range of [UNKNOWN, GONE]) merges.onMessage(THERE, { range, payload: encodeMergeMessage(thaw) })
  expect(sent.map(({ range, to }) => [range, to])).toEqual([[LEFT, THERE]])
  expect(decodeMergeMessage(sent[0]!.payload)).toMatchObject({ kind: MergeMessageKind.thawed, from: GONE, task: 7 })
})
