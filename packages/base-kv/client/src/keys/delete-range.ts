/** Deletes by key and revision, so that a delayed request cannot delete what was written after the call returned. */
import { KvError, limits, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { cancelledWrite } from '../abort.ts'
import { checkFields, checkFlag, checkObject } from '../arguments/check-arguments.ts'
import type { CallOptions } from '../options.ts'
import { revisionOf } from './entry.ts'
import { badRequest, type Request, write } from './request.ts'
import { intervalOf, type KeySpan, type KeyValue, type ScanRange } from './scan.ts'

export interface DeleteSpan extends KeySpan {
  /** Required if the span covers every key. */
  readonly all?: boolean
}

export interface DeleteRangeOptions extends CallOptions {
  /** Called with the number of keys deleted so far, after each request. If it throws, the call stops and fails. */
  readonly onProgress?: ((deleted: number) => void) | undefined
}

interface DeleteRangeDeps extends Pick<DeleteRangeOptions, 'onProgress'> {
  scan(range: ScanRange): AsyncIterable<KeyValue[]>
  send(request: Request): Promise<Uint8Array>
}

export async function deleteRange(span: DeleteSpan, { scan, send, onProgress }: DeleteRangeDeps): Promise<number> {
  checkObject(span, 'the span', "{ prefix: 'user/' }")
  checkFields(span, 'the span', ['prefix', 'start', 'end', 'all'])
  const { all, ...keys } = span
  checkFlag(all, 'all')
  const { start, end } = intervalOf(keys)
  if (!start?.length && !end && !all)
    throw badRequest('the span covers every key', 'pass { all: true } to delete everything')

  let count = 0
  const remove = async (page: readonly KeyValue[]): Promise<void> => {
    const items = page.map((item) => ({ key: item.key, revision: revisionOf(item) }))
    for (let first = items[0]; first; first = items[0]) {
      const reply = v1.RemoveReply.decode(
        await send(write('remove', first.key, v1.RemoveRequest.encode({ keys: items }).finish())),
      )
      count += reply.count
      items.splice(0, reply.handled)
      if (typeof onProgress === 'function') onProgress(count)
    }
  }
  try {
    for await (const page of scan({ ...keys, keysOnly: true, metadata: true })) {
      const removals: Promise<void>[] = []
      while (page.length > 0) removals.push(remove(page.splice(0, limits.removeKeysMax)))
      const errors = (await Promise.allSettled(removals)).flatMap((result) =>
        result.status === 'rejected' ? toKvError(result.reason) : [],
      )
      const worst = errors.find(({ applied }) => applied === 'unknown') ?? errors[0]
      if (worst) throw worst
    }
    return count
  } catch (thrown) {
    const cause = toKvError(thrown)
    if (count === 0) throw cause
    if (cause.code === 'Cancelled') throw cancelledWrite(cause.cause)
    throw new KvError('OutcomeUnknown', `stopped after deleting ${count} keys: ${cause.message}`, {
      hint: 'repeat the call to delete the rest',
      cause,
    })
  }
}
