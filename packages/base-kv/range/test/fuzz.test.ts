/** Fuzzes the decoders of log entries, snapshots and messages between ranges. */
import { expect, test } from '@jest/globals'
import { logIndex, rangeId, replicaId, storeId, term } from '@base-kv/base'
import { initialConfig } from '@base-kv/raft'
import { fuzz } from '@base-kv/test-kit'
import { decodeCommands, encodeCommands, RangeCommand } from '../src/log/command-batch.ts'
import { decodeMergeMessage, encodeMergeMessage, MergeMessageKind } from '../src/merge/merge-message.ts'
import {
  decodeCancel,
  decodeFreeze,
  decodeCommitMerge,
  decodePrepare,
  encodeCancel,
  encodeFreeze,
  encodeCommitMerge,
  encodePrepare,
} from '../src/merge/merge-apply.ts'
import { decodeState, encodeState, firstState } from '../src/range-state.ts'
import { decodeRepair, encodeRepair } from '../src/membership/repair.ts'
import { decodeVerdict, encodeVerdict } from '../src/check/replica-verdict.ts'
import { readRequests, RequestPage } from '../src/apply/request-page.ts'
import { decodeSplit, encodeSplit } from '../src/change/split.ts'
import type { ClientId } from '../src/log/request-id.ts'

const store = storeId('00000000-0000-4000-8000-000000000001')
const ver = { high: 3, low: 4 }
const [left, right] = [rangeId(1n, 0n), rangeId(1n, 7n)]
const place = { index: logIndex(9), term: term(2) }
const bytes = (text: string): Uint8Array => Buffer.from(text)
const client = 'sixteen bytes id' as ClientId
const requestId = (sequence: number) => ({ client, sequence, seen: 1, isRetry: false })

test('entries of the log', async () => {
  const commands = [
    { kind: 1, body: bytes('a put'), requestId: null },
    { kind: 2, body: bytes('another'), requestId: requestId(5) },
    { kind: 1, body: bytes(''), requestId: requestId(6) },
  ]
  const corpus = [commands, commands.slice(1), [{ kind: RangeCommand.split, body: bytes('k'), requestId: null }]]
  const take = (data: Uint8Array): number => {
    let count = 0
    decodeCommands(data, () => count++)
    return count
  }
  const entries = corpus.map((some) => encodeCommands(some, 1_000))
  const { inputs, refused } = await fuzz({ name: 'log entries', corpus: entries, take })
  expect(refused).toBeGreaterThan(inputs / 10)
  expect(refused).toBeLessThan(inputs)
})

const config = initialConfig([store])
const merger = {
  role: 'merger',
  task: logIndex(3),
  right,
  rightVer: ver,
  rightEnd: bytes('z'),
  cancelled: false,
} as const
const mergee = { role: 'mergee', task: logIndex(3), left, frozenAt: place } as const

test.each([
  [
    'states of ranges',
    [
      firstState(config),
      { ...firstState(config), merge: merger, boundary: { start: bytes('a'), end: bytes('m') } },
      { ...firstState(config), merge: mergee, repair: { store, voter: true } },
    ].map(encodeState),
    decodeState,
  ],
  [
    'messages of merges',
    Object.values(MergeMessageKind).map((kind) =>
      encodeMergeMessage({ kind, from: left, task: logIndex(5), ver, at: place, durable: true }),
    ),
    decodeMergeMessage,
  ],
  ['splits', [encodeSplit({ ver, key: bytes('m') })], decodeSplit],
  ['merges, prepared', [encodePrepare({ ver, right, rightVer: ver, rightEnd: bytes('z') })], decodePrepare],
  ['merges, frozen', [encodeFreeze({ left, task: logIndex(5), ver })], decodeFreeze],
  ['merges, decided', [encodeCommitMerge({ task: logIndex(5), frozenAt: place })], decodeCommitMerge],
  ['merges, cancelled', [encodeCancel({ task: logIndex(5), settled: true })], decodeCancel],
  ['repairs', [encodeRepair({ store, voter: true })], decodeRepair],
  ['verdicts', [encodeVerdict({ differ: true, odd: [{ store, replica: replicaId(4) }] })], decodeVerdict],
  ['recorded requests', [page()], (input: Uint8Array) => (readRequests(input, () => {}), true)],
])('%s', async (name, corpus, take) => {
  const { inputs, refused } = await fuzz({ name, corpus, take })
  expect(refused).toBeGreaterThan(inputs / 100)
  expect(refused).toBeLessThan(inputs)
})

function page(): Uint8Array {
  const requests = new RequestPage()
  for (let sequence = 1; sequence < 6; sequence++)
    requests.add(client, sequence, sequence === 3 ? null : bytes('answer'))
  return requests.bytes.slice()
}
