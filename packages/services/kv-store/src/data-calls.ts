/** The calls that take a node one step per range or page: Remove, Count and DeleteRange. */
import { KvError, limits, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { CallContext, UnaryHandler } from '@base-kv/rpc'
import type { Gateway } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { Caller } from './caller.ts'
import { deletePage, refuseEveryKey } from './commands/delete-range.ts'
import { checkKeysAt, decodeRequest, EMPTY, KvCommand, KvQuery, requireKvStore } from './kv-commands.ts'
import { refuseLongRequest } from './request-readers.ts'
import { encodeScanPage } from './scan-page.ts'
import { type Span, successor, toBoundary, toKey, toSpan } from './spans.ts'

export function dataCalls(gateway: Gateway): Record<string, UnaryHandler> {
  const steps =
    (run: (caller: Caller, body: Uint8Array, call: CallContext) => Promise<Uint8Array>): UnaryHandler =>
    (body, call, reply) => {
      requireKvStore(call.storeName())
      run(new Caller(gateway, call.storeName(), call), body, call).then(
        (response) => reply(null, response),
        (thrown: unknown) => reply(toKvError(thrown)),
      )
    }
  return {
    '/basekv.v1.KV/Remove': steps(async (caller, body) => {
      const tooLong = refuseLongRequest(body)
      if (tooLong) throw tooLong
      const { keys } = decodeRequest(() => v1.RemoveRequest.decode(body))
      const invalid = checkKeysAt(keys)
      if (invalid) throw invalid
      return v1.RemoveReply.encode({ count: await total(removeAll(caller, [keys])), handled: keys.length }).finish()
    }),
    '/basekv.v1.KV/Count': steps(async (caller, body, call) => {
      const span = toSpan(decodeRequest(() => v1.KeySpan.decode(body)))
      let count = 0
      for await (const page of keyPages(caller, span, call)) count += page.length
      return v1.CountReply.encode({ count }).finish()
    }),
    '/basekv.v1.KV/DeleteRange': steps(async (caller, body, call) => {
      const request = decodeRequest(() => v1.DeleteRangeRequest.decode(body))
      const invalid = refuseEveryKey(request)
      if (invalid) throw invalid
      return v1.CountReply.encode({ count: await total(deleteSpan(gateway, caller, toSpan(request), call)) }).finish()
    }),
  }
}

type Keys = readonly v1.KeyAt.$Properties[]

async function* keyPages(caller: Caller, { start, end }: Span, call: CallContext): AsyncGenerator<Keys> {
  const whole = toBoundary({ start, end })
  while (start < end) {
    requireTime(call)
    const body = encodeScanPage({ ...toBoundary({ start, end }), keysOnly: true, metadata: true }, whole)
    const { items, next } = v1.ScanPage.decode(await caller.read(start, KvQuery.scan, body))
    const last = items.at(-1)
    if (last) yield items
    start = last ? successor(toKey(last.key)) : next ? toKey(next) : end
  }
}

/** Yields the number of keys that each step has deleted. */
async function* deleteSpan(gateway: Gateway, caller: Caller, span: Span, call: CallContext): AsyncGenerator<number> {
  const write = { store: call.storeName(), write: true, kind: KvCommand.deleteRange, consistency: 0, deadline: call }
  const { end } = span
  for (let { start } = span; start < end;) {
    requireTime(call)
    const body = v1.DeleteRangeRequest.encode(toBoundary({ start, end })).finish()
    const reply = await new Promise<Uint8Array | KvError>((resolve) => {
      const request = { ...write, key: keyBytes(start), body, isInternal: true }
      deletePage(gateway, request, (error, response = EMPTY) => resolve(error ?? response))
    })
    if (reply instanceof KvError) {
      if (reply.reason !== 'unknownKind') throw reply
      return yield* removeAll(caller, keyPages(caller, { start, end }, call))
    }
    const { count, next } = v1.DeletedPage.decode(reply)
    yield count
    start = next ? toKey(next) : end
  }
}

/** Yields the number of keys that each step has deleted. */
async function* removeAll(caller: Caller, pages: AsyncIterable<Keys> | Iterable<Keys>): AsyncGenerator<number> {
  for await (const page of pages) {
    for (let at = 0; at < page.length;) {
      const keys = page.slice(at, at + limits.removeKeysMax)
      // During a rolling upgrade, a range can still answer a scan at feature level 1.
      if (keys[0]?.revision == null) throw new KvError('TryLater', 'the range of these keys has no revisions yet')
      const body = v1.RemoveRequest.encode({ keys }).finish()
      const reply = v1.RemoveReply.decode(await caller.write(keys[0].key ?? EMPTY, KvCommand.remove, body))
      yield reply.count
      at += reply.handled
    }
  }
}

/** @returns the number of keys deleted */
async function total(steps: AsyncIterable<number>): Promise<number> {
  let count = 0
  try {
    for await (const deleted of steps) count += deleted
    return count
  } catch (thrown) {
    if (count === 0) throw thrown
    throw new KvError('OutcomeUnknown', `stopped after deleting ${count} keys: ${toKvError(thrown).message}`, {
      hint: 'repeat the call to delete the rest',
    })
  }
}

function requireTime(call: CallContext): void {
  if (call.cancelled) throw new KvError('DeadlineExceeded', 'the deadline passed before the end of the span')
}
