/** Fuzzes the parsers of files read at startup. */
import { expect, test } from '@jest/globals'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { assert, rangeIdToBytes, wholeKeySpace } from '@base-kv/base'
import { fuzz } from '@base-kv/test-kit'
import { type Frame, readFrames } from '../src/journal/frame.ts'
import { journalFiles } from '../src/journal/segment.ts'
import { readEntryList, readRecordList } from '../src/journal/operations.ts'
import { logKeys } from '../src/log/log-keys.ts'
import {
  EntryEncoder,
  decodeEntry,
  decodeHalf,
  decodeInstalling,
  decodeReplica,
  decodeTombstone,
  encodeHalf,
  encodeInstalling,
  encodeReplica,
  encodeTombstone,
} from '../src/log/log-records.ts'
import { dataKeys } from '../src/data/data-keys.ts'
import { decodeRange, encodeRange } from '../src/data/range-record.ts'
import { parseLogFile } from '../src/raw/log-file.ts'
import { parseManifest } from '../src/raw/manifest.ts'
import { decodeValue, PairEncoder } from '../src/data/value-codec.ts'
import { bytes, entry, hard, open, OTHER, point, R1, record, SELF, temporaryFolder } from './fixtures.ts'
import { unpackJournal } from './journal-archive.ts'

const { replica } = SELF
const pair = new PairEncoder()
pair.encode(7, 'key', bytes('value'))
const pairKey = pair.key.slice()
const stored = {
  replica,
  record: record(9, 2, 'state'),
  segments: [{ boundary: wholeKeySpace, slot: 3 }],
  localSlot: 4,
  idempotencySegments: [{ boundary: wholeKeySpace, slot: 9 }],
  provenance: [SELF.store],
}

test.each<[string, Uint8Array, (input: Uint8Array) => unknown]>([
  [
    'stored entries',
    new EntryEncoder().encode(rangeIdToBytes(R1), entry(5, 2, 'command')).slice(),
    (input) => decodeEntry(rangeIdToBytes(R1), 5, input),
  ],
  [
    'records of replicas',
    encodeReplica(logKeys.replica(R1), {
      replica,
      logId: 3,
      hardState: hard(2, OTHER, 1),
      snapshot: point(1, 1),
      corruption: 'x',
    }),
    (input) => decodeReplica(R1, input),
  ],
  ['tombstones', encodeTombstone(R1, { replica, isAbsorbed: true }), (input) => decodeTombstone(R1, input)],
  ['records of halves', encodeHalf(R1, replica), (input) => decodeHalf(R1, input)],
  [
    'records of installations',
    encodeInstalling(R1, { replica, slot: 4, snapshot: point(9, 2), newHardState: hard(2) }),
    (input) => decodeInstalling(R1, input),
  ],
  ['records of applied ranges', encodeRange(dataKeys.range(R1), stored), (input) => decodeRange(R1, input)],
  ['stored pairs', pair.value.slice(), (input) => decodeValue(pairKey, input)],
])('%s', async (name, sealed, take) => {
  const { inputs, refused } = await fuzz({ name, corpus: [sealed], take })
  expect(refused).toBeGreaterThan(inputs / 2)
  expect(refused).toBeLessThan(inputs)
})

test("LevelDB's own files, read before it opens them", async () => {
  await using folder = await temporaryFolder()
  const storage = await open(folder.path)
  await storage.createReplica(R1, { replica, hardState: hard(1), snapshot: point(1, 1), data: record(1, 1) })
  for (let i = 2; i < 40; i++) storage.log.append(R1, { entries: [entry(i, 1, `command ${i}`)] }, () => {})
  await storage.log.flush()
  await storage.close()
  const data = join(folder.path, 'data')
  const files = (name: RegExp) =>
    readdirSync(data).flatMap((file) => (name.test(file) ? [readFileSync(join(data, file))] : []))
  const whole = (corruption: string | null) => (corruption === null ? true : null)
  const logs = await fuzz({
    name: 'log files',
    corpus: files(/\.log$/),
    take: (input) => whole(parseLogFile(Buffer.from(input), () => {}).corruption),
  })
  const manifests = await fuzz({
    name: 'manifests',
    corpus: files(/^MANIFEST/),
    take: (input) => whole(parseManifest(input).corruption),
  })
  for (const { inputs, refused } of [logs, manifests]) {
    expect(refused).toBeGreaterThan(inputs / 10)
    expect(refused).toBeLessThan(inputs)
  }
})

test('files of the journal', async () => {
  await using folder = await temporaryFolder()
  const { directory } = unpackJournal('intact', folder.path)
  const [name] = journalFiles(readdirSync(join(directory, 'log')))
  assert(name, 'there is a file')
  const whole = readFileSync(join(directory, 'log', name.text))
  const frames: Frame[] = []
  readFrames(whole, name, (frame) => frames.push(frame))
  const found = await fuzz({
    name: 'journals',
    corpus: [whole],
    take: (input) => (readFrames(input, name, () => {}).corruption === null ? true : null),
  })
  // Valid checksums around arbitrary content.
  const entries = await fuzz({
    name: 'lists of entries',
    corpus: frames.flatMap((frame) => frame.entries ?? []),
    take: (input) => (readEntryList(Buffer.from(input), { entry: () => {}, drop: () => {} }), true),
  })
  const records = await fuzz({
    name: 'lists of records',
    corpus: frames.flatMap((frame) => frame.records ?? []),
    take: (input) => (readRecordList(Buffer.from(input), { record: () => {}, restart: () => {} }), true),
  })
  for (const { inputs, refused } of [found, entries, records]) {
    expect(refused).toBeGreaterThan(0)
    expect(refused).toBeLessThan(inputs)
  }
})
