/**
 * Writes to one replica until it is killed: `node load-process.ts DIRECTORY`. It starts when stdin ends, so that a test
 * can preload the next process. It synchronously prints each acknowledgement: `entry INDEX`, `vote TERM STORE` or
 * `flushed INDEX`. An entry's content follows from its index, so load-check.ts can verify the directory afterwards.
 * Some values go to small value files, and it prints `moving` whenever a rewrite begins to move some of them.
 */
import { readFileSync, writeSync } from 'node:fs'
import { flushCompileCache } from 'node:module'
import { logIndex, replicaId, storeId, term as asTerm, type LogIndex } from '@base-kv/base'
import type { SnapshotMeta } from '@base-kv/raft'
import type { Storage } from '../src/index.ts'
import { applied, bytes, newReplica, open, R1 } from './fixtures.ts'
import { entryOf, keyOf, VALUE_FILE_SIZES } from './load-check.ts'

const print = (line: string): void => void writeSync(1, `${line}\n`)
const IN_FLIGHT = 4
const KEPT_BEHIND = 20

flushCompileCache()
if (readFileSync(0).length === 0) process.exit(0)

const storage = await open(process.argv[2] as string, {
  flushAgeMs: 5,
  valueFileSizes: VALUE_FILE_SIZES,
  reclaimCheckMs: 1,
  onPoison: (error) => {
    print(`poison ${error.message}`)
    process.exit(74)
  },
})
await storage.enableLevel(6)
const found = storage.found[0]
if (found === undefined) await storage.createReplica(R1, newReplica())
else if (found.state !== 'ok') throw new Error(found.reason)
const database = storage.values.databases.data
const move = database.move.bind(database)
database.move = (values) => (print('moving'), move(values))
print('ready')

const term = asTerm((found?.hardState.term ?? 1) + 1)
const vote = {
  store: storeId(`00000000-0000-4000-8000-${String(process.pid).padStart(12, '0')}`),
  replica: replicaId(1),
}
const commit = logIndex(0)
storage.log.append(R1, { hardState: { term, vote, commit } }, () => print(`vote ${term} ${vote.store}`))

let last: number = storage.log.lastIndex(R1)
applyUpTo(storage, logIndex(last))
for (let i = 0; i < IN_FLIGHT; i++) appendNext()
storage.data.onFlushed = () => {
  const flushed = storage.data.flushedApplied(R1)
  print(`flushed ${flushed}`)
  compactBehind(storage, flushed)
}

function appendNext(): void {
  const index = ++last
  const onDurable = (): void => {
    print(`entry ${index}`)
    applyUpTo(storage, logIndex(index))
    appendNext()
  }
  storage.log.append(R1, { entries: [entryOf(index, term)] }, onDurable, () => true)
}

function applyUpTo(storage: Storage, to: LogIndex): void {
  const data = storage.data.range(R1)
  for (const entry of storage.log.reader(R1).entries(logIndex(data.record.applied.index + 1), to, Infinity)) {
    // These are the entry's own bytes, so the data refers to the log's copy of a large value.
    data.put('user', bytes(keyOf(entry.index)), entry.data)
    data.setApplied(applied(entry.index, entry.term))
  }
}

function compactBehind(storage: Storage, flushed: LogIndex): void {
  const now = storage.log.snapshot(R1)
  if (flushed - KEPT_BEHIND < now.index + KEPT_BEHIND) return
  const index = logIndex(flushed - KEPT_BEHIND)
  const point: SnapshotMeta = { index, term: storage.log.reader(R1).term(index), config: now.config }
  storage.log.compact(R1, point)
}
