/** The calls that take a node more than one step: Txn with leases, Remove, Count and DeleteRange. */
import { KvError, limits, needsUpgrade, type Timers, toKvError } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { CallContext, UnaryHandler } from '@base-kv/rpc/internal'
import type { Gateway, GatewayReply, GatewayRequest } from '@base-kv/server/internal'
import { keyBytes } from '@base-kv/storage/internal'
import { byRange, Caller, explainOldLeader } from './caller.ts'
import { endedLeases } from './expiry/leases.ts'
import { checkKeysAt, decodeRequest, EMPTY, KvCommand, KvQuery, requireKvStore } from './kv-commands.ts'
import { encodeScanPage } from './scan-page.ts'
import { END, type Span, successor, toBoundary, toKey, toSpan } from './spans.ts'
import { correctingTtls } from './txn/reply-ttls.ts'
import { bothBranches, checkTxn, decodeTxn, keysOf } from './txn/txn.ts'
import { readKey, refuseLongRequest } from './request-readers.ts'

type DataWrite = Omit<GatewayRequest, 'key'>

/** Routes and executes a Txn, Increment, Renew or Remove command. Without `timers`, a Txn reports its TTLs as applied. */
export function executeDataWrite(gateway: Gateway, request: DataWrite, reply: GatewayReply, timers?: Timers): void {
  const execute = (key: Uint8Array) => {
    const answer = timers && request.kind === KvCommand.txn ? correctingTtls(gateway, timers, request, reply) : reply
    gateway.execute({ ...request, key }, (error, response, position) =>
      answer(error && explainOldLeader(error), response, position),
    )
  }
  let key: Uint8Array | Promise<Uint8Array>
  try {
    key = routingKey(gateway, request)
  } catch (thrown) {
    return reply(toKvError(thrown))
  }
  // Synchronous where possible, to keep the order of a pipeline's operations.
  if (key instanceof Promise) key.then(execute, (thrown: unknown) => reply(toKvError(thrown)))
  else execute(key)
}

/** Also verifies the leases that a transaction names. If one ends afterwards, its keys expire as usual. */
function routingKey(gateway: Gateway, { store, kind, body, deadline }: DataWrite): Uint8Array | Promise<Uint8Array> {
  requireKvStore(store)
  const tooLong = refuseLongRequest(body)
  if (tooLong) throw tooLong
  if (kind === KvCommand.increment) return decodeRequest(() => readKey(body))
  if (kind === KvCommand.renew) return decodeRequest(() => v1.KeyAt.decode(body)).key
  if (kind === KvCommand.remove) return decodeRequest(() => v1.RemoveRequest.decode(body)).keys[0]?.key ?? EMPTY
  const { txn, home, yieldsAt } = decodeRequest(() => decodeTxn(kind, body))
  if (yieldsAt !== undefined && keysOf(txn).some((key) => key !== yieldsAt))
    throw new KvError('BadRequest', 'with yield_to_waiters, a transaction must check the lock and name no other key')
  // The leader applies its configured value limit.
  const invalid = checkTxn(txn, body.length, { valueBytesMax: Number.POSITIVE_INFINITY })
  if (invalid) throw invalid
  const leases = bothBranches(txn).flatMap(({ lease }) => lease ?? [])
  const verify = async (): Promise<Uint8Array> => {
    const caller = new Caller(gateway, store, deadline)
    const groups = byRange(caller, leases, (lease) => lease.key)
    const [ended] = (await Promise.all(groups.map((group) => endedLeases(caller, group)))).flat()
    if (!ended) return keyBytes(home)
    throw new KvError('LeaseEnded', `the lease with revision ${ended.revision} has ended, or is not a key with a TTL`)
  }
  return leases.length > 0 ? verify() : keyBytes(home)
}

export function dataCalls(gateway: Gateway, timers?: Timers): Record<string, UnaryHandler> {
  const write =
    (kind: number): UnaryHandler =>
    (body, call, reply) =>
      executeDataWrite(
        gateway,
        { store: call.storeName(), write: true, kind, consistency: 0, body, deadline: call },
        reply,
        timers,
      )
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
    '/basekv.v1.KV/Txn': write(KvCommand.txn),
    '/basekv.v1.KV/Increment': write(KvCommand.increment),
    '/basekv.v1.KV/Renew': write(KvCommand.renew),
    '/basekv.v1.KV/Remove': steps(async (caller, body) => {
      const tooLong = refuseLongRequest(body)
      if (tooLong) throw tooLong
      const { keys } = decodeRequest(() => v1.RemoveRequest.decode(body))
      const invalid = checkKeysAt(keys)
      if (invalid) throw invalid
      return v1.RemoveReply.encode({ count: await removeAll(caller, [keys]), handled: keys.length }).finish()
    }),
    '/basekv.v1.KV/Count': steps(async (caller, body, call) => {
      const span = toSpan(decodeRequest(() => v1.KeySpan.decode(body)))
      let count = 0
      for await (const page of keyPages(caller, span, call)) count += page.length
      return v1.CountReply.encode({ count }).finish()
    }),
    '/basekv.v1.KV/DeleteRange': steps(async (caller, body, call) => {
      const request = decodeRequest(() => v1.DeleteRangeRequest.decode(body))
      const span = toSpan(request)
      if (span.start === '' && span.end === END && !request.all) {
        throw new KvError('BadRequest', 'the span covers every key', { hint: 'set `all` to delete everything' })
      }
      return v1.CountReply.encode({ count: await removeAll(caller, keyPages(caller, span, call)) }).finish()
    }),
  }
}

type Keys = readonly v1.KeyAt.$Properties[]

async function* keyPages(caller: Caller, { start, end }: Span, call: CallContext): AsyncGenerator<Keys> {
  const whole = toBoundary({ start, end })
  while (start < end) {
    if (call.cancelled) throw new KvError('DeadlineExceeded', 'the deadline passed before the end of the span')
    const body = encodeScanPage({ ...toBoundary({ start, end }), keysOnly: true, metadata: true }, whole)
    const { items, next } = v1.ScanPage.decode(await caller.read(start, KvQuery.scan, body))
    const last = items.at(-1)
    if (last) yield items
    start = last ? successor(toKey(last.key)) : next ? toKey(next) : end
  }
}

/** @returns the number of keys deleted */
async function removeAll(caller: Caller, pages: AsyncIterable<Keys> | Iterable<Keys>): Promise<number> {
  let count = 0
  try {
    for await (const page of pages) {
      for (let at = 0; at < page.length;) {
        const keys = page.slice(at, at + limits.removeKeysMax)
        if (keys[0]?.revision == null) throw needsUpgrade('DeleteRange')
        const body = v1.RemoveRequest.encode({ keys }).finish()
        const reply = v1.RemoveReply.decode(await caller.write(keys[0].key ?? EMPTY, KvCommand.remove, body))
        count += reply.count
        at += reply.handled
      }
    }
    return count
  } catch (thrown) {
    if (count === 0) throw thrown
    throw new KvError('OutcomeUnknown', `stopped after deleting ${count} keys: ${toKvError(thrown).message}`, {
      hint: 'repeat the call to delete the rest',
    })
  }
}
