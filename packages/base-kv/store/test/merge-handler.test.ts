import { expect, test } from '@jest/globals'
import { logIndex, rangeId, storeId, term } from '@base-kv/base/internal'
import type { v1 } from '@base-kv/protocol/internal'
import { decodeMergeMessage, encodeMergeMessage, MergeMessageKind } from '@base-kv/range/internal'
import { MergeHandler } from '../src/change/merge-handler.ts'
import { wireRange, wireStore } from '../src/transport/raft-wire.ts'
import type { ReplicaRegistry } from '../src/replicas/replica-registry.ts'

const [HERE, THERE] = [1, 2].map((n) => storeId(`00000000-0000-4000-8000-00000000000${n}`)) as [never, never]
const [LEFT, GONE, UNKNOWN] = [1n, 2n, 3n].map((n) => rangeId(1n, n)) as [never, never, never]

test('any store that knows of an absorbed range answers its thaw, so that the merger stops asking', () => {
  const sent: v1.RaftMessage.$Properties[] = []
  const merges = new MergeHandler(
    {
      id: HERE,
      storage: { log: { wasAbsorbed: (range: string) => range === GONE } },
      send: (_to: string, message: v1.RaftMessage.$Properties) => void sent.push(message),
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
  for (const range of [UNKNOWN, GONE]) {
    const wire = { range: wireRange(range), type: 110, fromStore: wireStore(THERE), toStore: wireStore(HERE) }
    merges.receive({ ...wire, body: encodeMergeMessage(thaw) } as v1.RaftMessage)
  }
  expect(sent.map(({ range, toStore }) => [range, toStore])).toEqual([[wireRange(LEFT), wireStore(THERE)]])
  expect(decodeMergeMessage(sent[0]!.body!)).toMatchObject({ kind: MergeMessageKind.thawed, from: GONE, task: 7 })
})
