import { KvError } from '@base-kv/base'
import type { ServiceRecords } from '@base-kv/range'

/** Names of kv.store's service records. The last three are followed by a number. */
export const RecordName = {
  head: 'c',
  txns: 't',
  feeds: 'f',
  history: 'h',
  intent: 'i',
  decision: 'd',
  page: 'p',
} as const

/**
 * Reads a record that an index lists.
 * @throws KvError Corrupt
 */
export function listedRecord(records: ServiceRecords, name: string): Uint8Array {
  const bytes = records.get(name)
  if (!bytes) throw new KvError('Corrupt', `service record ${name} is missing`)
  return bytes
}
