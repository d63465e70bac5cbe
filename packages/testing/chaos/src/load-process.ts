/** One load process: runs several clients until it is stopped or its parent exits. */
import { writeFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { openClient } from '@base-kv/client/internal'
import { seededRandom, startRegisterLoad } from '@base-kv/test-kit'
import { LETTERS } from './letters.ts'
import type { LoadOrder, LoadReport } from './load.ts'
import { sharedClock } from './shared-clock.ts'
import type { ClientRequest } from './silence.ts'

const CLIENTS = 4
/** Leaves CPU time for the nodes. */
const PAUSE_MS = 20
const TIMEOUT_MS = 10_000
const REPORT_EVERY_MS = 500

const { name, seed, endpoints, historyFile } = JSON.parse(process.argv[2] ?? '') as LoadOrder
const client = openClient({ endpoints, timeoutMs: TIMEOUT_MS, unreachablePatienceMs: TIMEOUT_MS })
const failures: ClientRequest[] = []
const load = startRegisterLoad(
  Array.from({ length: CLIENTS }, () => client),
  {
    name,
    letters: LETTERS,
    clock: sharedClock,
    random: seededRandom(seed),
    pause: () => sleep(PAUSE_MS),
    onFailure: (request) => failures.push({ ...request, hasFailed: true }),
  },
)

const report = (isDone: boolean): LoadReport => ({
  operations: load.operations.length - load.unknownCount,
  unknown: load.unknownCount,
  refused: load.refusedCount,
  slowestMs: load.slowestMs,
  flaws: load.flaws,
  failures: isDone ? failures : [],
  isDone,
})

setInterval(() => process.send?.(report(false)), REPORT_EVERY_MS).unref()
process.once('message', () => void end())
process.once('disconnect', () => {
  try {
    write()
  } catch {
    // The run's folder has been removed.
  }
  process.exit(1)
})

async function end(): Promise<void> {
  await load.stop()
  client.close()
  write()
  process.send?.(report(true), () => process.exit(0))
}

function write(): void {
  writeFileSync(historyFile, load.operations.map((operation) => `${JSON.stringify(operation)}\n`).join(''))
}
