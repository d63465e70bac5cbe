import { KvError } from '@base-kv/base'

/** What was found on disk, or came from a peer, was written by another release. Nothing of it is read by guessing. */
export function otherFormat(what: string, found: number, read: number): KvError {
  const hint =
    found > read
      ? 'start the newer base-kv that wrote it'
      : 'run the older base-kv that wrote it, or discard the data by using an empty data directory'
  return new KvError('BadConfig', `${what} has format ${found}, this base-kv reads ${read}`, { hint })
}

/**
 * To be thrown when such a command comes to be applied. It was committed, so a later release knows what it does: a replica that
 * took it for nothing would hold something else than the others from there on.
 */
export const unknownCommand = (kind: number): KvError =>
  new KvError('BadConfig', `the log has a command of kind ${kind}, which this base-kv does not know`, {
    hint: 'run the newer base-kv that wrote it; upgrade all nodes before using new features',
  })
