/** Deletes a span page by page. */
import { type Boundary, KvError, limits, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { cancelledWrite } from '../abort.ts'
import { checkFields, checkFlag, checkObject } from '../arguments/check-arguments.ts'
import type { CallOptions } from '../options.ts'
import { revisionOf } from './entry.ts'
import { badRequest, type Request, write } from './request.ts'
import { intervalOf, isEmptySpan, type KeySpan, type KeyValue, type ScanRange } from './scan.ts'

export interface DeleteSpan extends KeySpan {
  /** Required if the span covers every key. */
  readonly all?: boolean
}

export interface DeleteRangeOptions extends CallOptions {
  /** Called with the number of keys deleted so far, after each request that has deleted some. If it throws, the call stops and fails. */
  readonly onProgress?: ((deleted: number) => void) | undefined
}

interface DeleteRangeDeps extends Pick<DeleteRangeOptions, 'onProgress'> {
  scan(range: ScanRange): AsyncIterable<KeyValue[]>
  send(request: Request): Promise<Uint8Array>
}

interface Steps extends Omit<DeleteRangeDeps, 'onProgress'> {
  deleted(count: number): void
}

export async function deleteRange(span: DeleteSpan, { onProgress, ...deps }: DeleteRangeDeps): Promise<number> {
  checkObject(span, 'the span', "{ prefix: 'user/' }")
  checkFields(span, 'the span', ['prefix', 'start', 'end', 'all'])
  const { all, ...keys } = span
  checkFlag(all, 'all')
  const interval = intervalOf(keys)
  if (isEveryKey(interval) && !all)
    throw badRequest('the span covers every key', 'pass { all: true } to delete everything')

  let count = 0
  const deleted = (more: number): void => {
    count += more
    if (more > 0 && typeof onProgress === 'function') onProgress(count)
  }
  try {
    await deletePages(interval, { ...deps, deleted })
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

const isEveryKey = ({ start, end }: Boundary): boolean => !start?.length && !end

async function deletePages(span: Boundary, steps: Steps): Promise<void> {
  for (let rest = span; !isEmptySpan(rest);) {
    const body = v1.DeleteRangeRequest.encode({ ...rest, all: isEveryKey(rest) }).finish()
    let reply: Uint8Array
    try {
      reply = await steps.send(write('deleteRange', rest.start ?? new Uint8Array(), body))
    } catch (thrown) {
      const { reason } = toKvError(thrown)
      if (reason === 'unknownOperation' || reason === 'unknownKind') return removeScanned(rest, steps)
      throw thrown
    }
    const { count, next } = v1.DeletedPage.decode(reply)
    steps.deleted(count)
    if (!next) return
    rest = { ...rest, start: next }
  }
}

/** Below feature level 6, a range can delete only keys that are named with their revisions. */
async function removeScanned({ start, end }: Boundary, { scan, send, deleted }: Steps): Promise<void> {
  const remove = async (page: readonly KeyValue[]): Promise<void> => {
    const items = page.map((item) => ({ key: item.key, revision: revisionOf(item) }))
    for (let first = items[0]; first; first = items[0]) {
      const reply = v1.RemoveReply.decode(
        await send(write('remove', first.key, v1.RemoveRequest.encode({ keys: items }).finish())),
      )
      items.splice(0, reply.handled)
      deleted(reply.count)
    }
  }
  for await (const page of scan({ ...(start && { start }), ...(end && { end }), keysOnly: true, metadata: true })) {
    const removals: Promise<void>[] = []
    while (page.length > 0) removals.push(remove(page.splice(0, limits.removeKeysMax)))
    const errors = (await Promise.allSettled(removals)).flatMap((result) =>
      result.status === 'rejected' ? toKvError(result.reason) : [],
    )
    const worst = errors.find(({ applied }) => applied === 'unknown') ?? errors[0]
    if (worst) throw worst
  }
}
