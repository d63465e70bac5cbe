/** `node salvage`: the intact keys of a quarantined database, in the format that `import` reads. */
import { showText } from '@base-kv/client/internal'
import { salvageKeys } from '@base-kv/daemon'
import { escapeOutput } from '../output/escape.ts'
import { exportLine, UNKNOWN_LEASE_MS } from './export-line.ts'
import { writeOut } from './key-flags.ts'

/** @returns the exit code: 1 if the output is known to be incomplete */
export async function salvage(directory: string): Promise<number> {
  const report = (text: string) => process.stderr.write(`${escapeOutput(text)}\n`)
  const bound = (key: Uint8Array | null, open: string) => (key === null ? open : JSON.stringify(showText(key)))
  let keys = 0
  let guessed = 0
  let exitCode = 0
  for await (const item of salvageKeys(directory)) {
    if (item.kind === 'key') {
      keys++
      const nowMs = Date.now()
      if (item.deadlineMs === null) guessed++
      const ttlMs = item.deadlineMs === null ? UNKNOWN_LEASE_MS : item.deadlineMs && Math.ceil(item.deadlineMs - nowMs)
      await writeOut(exportLine({ ...item, ttlMs }, nowMs))
      continue
    }
    exitCode = 1
    if (item.kind === 'warning') report(`warning: ${item.message}`)
    else report(`lost: keys from ${bound(item.first, 'the start')} to ${bound(item.last, 'the end')}`)
  }
  if (guessed > 0) {
    const subject = guessed === 1 ? '1 key has a lease' : `${guessed} keys have leases`
    report(`warning: ${subject} that this database lacks; exported with a TTL of ${UNKNOWN_LEASE_MS / 1_000} s`)
  }
  report(`salvaged ${keys} ${keys === 1 ? 'key' : 'keys'}`)
  return exitCode
}
