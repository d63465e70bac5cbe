import { KvError } from '@base-kv/base'

/** The error for stored or received data in another release's format. */
export function otherFormat(what: string, found: number, read: number): KvError {
  const hint =
    found > read
      ? 'start the newer base-kv that wrote it'
      : 'run the older base-kv that wrote it, or discard the data by using an empty data directory'
  return new KvError('BadConfig', `${what} has format ${found}, this base-kv reads ${read}`, { hint })
}

/** Throw this when applying a command from a later release. Skipping it would make this replica diverge. */
export const unknownCommand = (kind: number): KvError =>
  new KvError('BadConfig', `the log has a command of kind ${kind}, which this base-kv does not know`, {
    hint: 'run the newer base-kv that wrote it; upgrade all nodes before using new features',
  })
