/** `range compact`. */
import { formatSize } from '@base-kv/base'
import { chosenRange, type RangeSelector } from '@base-kv/client/internal'
import { type ClientFlags, givenTimeout, withClient } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'
import { showProgress } from '../show-progress.ts'

/** @returns the exit code: 1 if any node failed */
export async function compact(flags: ClientFlags & RangeSelector & { node?: string }): Promise<number> {
  const format = parseFormat(flags.output)
  const nodes = await withClient(flags, async (client) => {
    const rangeId = (flags.range ?? flags.key) === undefined ? undefined : await chosenRange(client, flags)
    return client.compact({ rangeId, node: flags.node, ...givenTimeout(flags), ...showProgress() })
  })
  const rows = (show: (bytes: number) => string): string[][] =>
    nodes.map(({ node, bytesBefore, bytesAfter, error }) => [
      node,
      ...[bytesBefore, bytesAfter].map((bytes) => (bytes === null ? '-' : show(bytes))),
      error ?? 'compacted',
    ])
  await print(format, {
    json: { storeName: flags.service ?? 'kv.store', nodes },
    table: () => table(['NODE', 'BEFORE', 'AFTER', 'RESULT'], rows(formatSize)),
    raw: () =>
      rows(String)
        .map((row) => `${row.join('\t')}\n`)
        .join(''),
  })
  return nodes.some(({ error }) => error !== null) ? 1 : 0
}
