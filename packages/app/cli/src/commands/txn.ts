import { coerceQuantity, KvError } from '@base-kv/base'
import { type AnyTransaction, showText } from '@base-kv/client/internal'
import type { ClientFlags } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'
import { readValue, withKeys } from './data.ts'
import { bytesField, type LiteralFlag, METADATA_COLUMNS, metadataCells, parseJson, showMetadata } from './key-flags.ts'

const EXAMPLE = '{"checks":[{"key":"a","revision":0}],"writes":[{"put":{"key":"a","value":"1"}}]}'

/** @returns the exit code: 3 if a check failed */
export async function txn(
  json: string | undefined,
  flags: ClientFlags & LiteralFlag & { readonly file?: string },
): Promise<number> {
  const format = parseFormat(flags.output)
  if (json === undefined ? flags.file === undefined && process.stdin.isTTY : flags.file !== undefined) {
    throw new KvError('BadRequest', 'txn requires exactly one transaction', {
      hint: 'give JSON as an argument, with --file or on standard input',
    })
  }
  const input = json === undefined ? await readValue(flags.file ?? '-') : Buffer.from(json)
  // The client library validates the rest.
  const transaction = (parseJson(input, EXAMPLE, (name, value) => reviveBytes(name, value, flags)) ??
    {}) as AnyTransaction
  const { succeeded, revision, entries } = await withKeys(flags, (client) => client.txn(transaction))
  const rows = entries.flatMap((entry) =>
    entry ? [[showText(entry.key), showText(entry.value), ...metadataCells(entry)]] : [],
  )
  await print(format, {
    json: {
      succeeded,
      revision,
      entries: entries.map((entry) =>
        entry ? { key: showText(entry.key), value: showText(entry.value), ...showMetadata(entry) } : null,
      ),
    },
    table: () =>
      `${succeeded ? 'OK' : 'NOT MATCHED'}${revision > 0 ? `, wrote revision ${revision}` : ''}\n` +
      (rows.length > 0 ? table(['KEY', 'VALUE', ...METADATA_COLUMNS], rows) : ''),
    raw: () => Buffer.concat(entries.flatMap((entry) => [entry?.value ?? Buffer.alloc(0), Buffer.from('\n')])),
  })
  return succeeded ? 0 : 3
}

function reviveBytes(name: string, value: unknown, flags: LiteralFlag): unknown {
  if (name === 'gets' && Array.isArray(value)) return value.map((key) => bytesField(key, 'key', flags))
  if (name === 'ttlMs') return coerceQuantity(name, value)
  return ['key', 'prefix', 'start', 'end'].includes(name)
    ? bytesField(value, 'key', flags)
    : name === 'value'
      ? bytesField(value, name, flags)
      : value
}
