/** load: generates a key-value workload, and shows how the balancers spread it. */
import { randomBytes } from 'node:crypto'
import { withClient } from '../client-options.ts'
import { whole } from '../command.ts'
import { claimPrefix, cleanPrefix, keyAt, spreadPrefix } from '../load/key-space.ts'
import { type LoadFlags, parseLoadFlags, parseShare } from '../load/load-flags.ts'
import { interruptible, type Report, runAndReport, storeLoad } from '../load/report.ts'
import { Workload } from '../load/workload.ts'
import { isTable, parseFormat, print } from '../output/print.ts'
import { asTyped } from '../program-name.ts'

const DEFAULT_RATE = 3_000

/** @returns the exit code */
export async function load(flags: LoadFlags & Record<'keys' | 'reads', string>): Promise<number> {
  const format = parseFormat(flags.output)
  const keys = whole(flags.keys, '--keys', 1, 1e9)
  const readShare = parseShare(flags.reads, '--reads')
  const options = parseLoadFlags(flags, keys, DEFAULT_RATE)
  const { prefix, pickKey, valueBytes } = options
  return withClient(flags, async (client) => {
    if (flags.clean) {
      const deleted = await cleanPrefix(client, prefix)
      await print(format, { json: { deleted }, table: () => `deleted ${deleted} keys\n`, raw: () => `${deleted}\n` })
      return 0
    }
    await claimPrefix(client, prefix)
    const prefixes = flags.prefix === undefined ? await spreadPrefix(client, prefix) : [Buffer.from(prefix)]
    if (prefixes.length > 1 && isTable(format))
      process.stderr.write(
        asTyped(`using ${prefixes.length} pre-split ranges; \`base-kv load --clean\` deletes the keys\n`),
      )
    const counts = { reads: 0, writes: 0 }
    const workload = new Workload(options, async (elapsedMs) => {
      const isWrite = Math.random() >= readShare
      const key = keyAt(prefixes, pickKey(elapsedMs, isWrite), keys)
      await (isWrite ? client.put(key, randomBytes(valueBytes)) : client.get(key))
      counts[isWrite ? 'writes' : 'reads']++
    })
    const report: Report = {
      format,
      counts: () => counts,
      progressHeader: ['RANGES', 'KEYS/S BY LEADER'],
      async progress() {
        const usage = await storeLoad(flags)
        return [usage?.ranges.length, usage?.nodes.map(({ node, load }) => `${node}=${Math.round(load)}`).join(' ')]
      },
    }
    return interruptible(['SIGINT'], (signal) => runAndReport(workload, report, signal))
  })
}
