/** The calls AwaitLock and AwaitTurn. Each polls the leader's queue on behalf of one waiter, and leaves it when the call ends. */
import { randomUUID } from 'node:crypto'
import { KvError, limits, ownBytes, sleep, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ServerStreamHandler } from '@base-kv/rpc'
import type { Gateway } from '@base-kv/server'
import { Caller, retryLater } from '../caller.ts'
import { checkKey, decodeRequest, KV_STORE, requireKvStore } from '../kv-commands.ts'
import { toKey, toSpan } from '../spans.ts'

/** Polls share the links between nodes with other requests. */
const WAITERS_MAX = 4096
const TICKET_MAX = 2 ** 52
const RETRY_PAUSE_MS = 20
/** After this many failed polls in a row the call fails, so that the client can try another node. */
const FAILURES_MAX = 3

/** @param kind the query for the queue */
export function awaitLockHandler(gateway: Gateway, timers: Timers, kind: number): ServerStreamHandler {
  const caller = new Caller(gateway, KV_STORE)
  let waiters = 0

  return async (body, call, stream) => {
    requireKvStore(call.storeName())
    const request = decodeRequest(() => v1.AwaitLockRequest.decode(body))
    const { key, holdMs, onlyWrites, span = null } = request
    let { ticket } = request
    const invalid =
      checkKey(key) ??
      checkSpan(request) ??
      (ticket > TICKET_MAX ? new KvError('BadRequest', 'the ticket is invalid') : null)
    if (invalid) throw invalid
    if (waiters >= WAITERS_MAX) {
      throw new KvError('TryLater', `this node already serves ${waiters} lock waiters`, { hint: 'use another node' })
    }
    const waiter = randomUUID()
    const send = (leave: boolean): Promise<Uint8Array> =>
      caller
        .read(
          key,
          kind,
          ownBytes(v1.LockPoll.encode({ key, ticket, waiter, leave, holdMs, span, onlyWrites }).finish()),
        )
        .then(ownBytes)
    // A function of its own, because the suspended loop would keep the encoded reply during the next poll.
    const write = (reply: v1.AwaitLockReply.$Properties): boolean =>
      stream.write(v1.AwaitLockReply.encode(reply).finish())
    const state = { isEnded: false }
    const end = (error?: KvError): void => {
      if (state.isEnded) return
      state.isEnded = true
      waiters--
      if (error) stream.fail(error)
      // Without an error the client has gone. With one it returns, and its place is kept for a moment.
      else send(true).catch(retryLater)
    }
    waiters++
    call.onCancel(() => end())
    stream.onShutdown = () => end(new KvError('TryLater', 'the node is stopping'))
    for (let failures = 0; !state.isEnded;) {
      const reply = await send(false).catch(toKvError)
      if (reply instanceof KvError) {
        if (!reply.retry || ++failures >= FAILURES_MAX) end(reply)
        else await sleep(timers, RETRY_PAUSE_MS)
        continue
      }
      // The poll may have overtaken the request to leave.
      if (state.isEnded) return call.cancelled ? void send(true).catch(retryLater) : undefined
      failures = 0
      const answer = v1.LockPollReply.decode(reply)
      const { isNext, rest = null } = answer
      ticket = answer.ticket
      if (answer.mustRejoin) return end(new KvError('TryLater', 'call again with the ticket to stay in the queue'))
      if (!write({ ticket, isNext, rest })) await stream.drained()
      if (isNext) return
    }
  }
}

function checkSpan({ key, span }: v1.AwaitLockRequest): KvError | null {
  if (!span) return null
  const { start, end } = toSpan(span)
  if (start === toKey(key) && start < end && end.length <= limits.keyBytesMax + 1) return null
  return new KvError('BadRequest', 'the span must start at the key, and end at a later key')
}
