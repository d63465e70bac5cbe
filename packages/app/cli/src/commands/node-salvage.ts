/** `node salvage`: the intact keys of a quarantined database, in the format that `import` reads. */
import { salvageData } from '@base-kv/storage/internal'
import { showText } from '@base-kv/client/internal'
import { escapeOutput } from '../output/escape.ts'
import { jsonLine, writeOut } from './key-flags.ts'

/** @returns the exit code: 1 if the output is known to be incomplete */
export async function salvage(directory: string): Promise<number> {
  const report = (text: string) => process.stderr.write(`${escapeOutput(text)}\n`)
  const bound = (key: Uint8Array | null, open: string) => (key === null ? open : JSON.stringify(showText(key)))
  let keys = 0
  let exitCode = 0
  for await (const item of salvageData(directory)) {
    if (item.kind === 'pair') {
      keys++
      await writeOut(jsonLine({ key: showText(item.key), value: showText(item.value) }))
      continue
    }
    exitCode = 1
    if (item.kind === 'warning') report(`warning: ${item.message}`)
    else report(`lost: keys from ${bound(item.first, 'the start')} to ${bound(item.last, 'the end')}`)
  }
  report(`salvaged ${keys} ${keys === 1 ? 'key' : 'keys'}`)
  return exitCode
}
