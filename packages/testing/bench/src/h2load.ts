/** Parses the output of nghttp2's h2load, which floods the admin API in `--suite admin`. */
import { KvError } from '@base-kv/base'

interface Summary {
  readonly answered: number
  readonly broken: number
  readonly replyBytes: number
}

/** @throws KvError InternalError if the text is not h2load's output */
export function parseSummary(printed: string): Summary {
  const requests = /(\d+) succeeded, (\d+) failed, (\d+) errored, (\d+) timeout/.exec(printed)
  const bytes = /\((\d+)\) data\s*$/m.exec(printed)
  if (!requests || !bytes) {
    throw new KvError('InternalError', `h2load printed something else: ${printed.trim().slice(-300)}`)
  }
  const [, succeeded, failed, errored, timedOut] = requests.map(Number) as [number, number, number, number, number]
  return { answered: succeeded, broken: Math.max(failed, errored) + timedOut, replyBytes: Number(bytes[1]) }
}
