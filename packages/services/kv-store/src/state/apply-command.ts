/** The effect of each command at level 2. Deterministic: it depends only on the command and the replicated state. */
import { KvError, sameBytes } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { unknownCommand } from '@base-kv/range/internal'
import { EMPTY, KvCommand, locked, outside } from '../kv-commands.ts'
import { readPut } from '../request-readers.ts'
import { holds, toKey } from '../spans.ts'
import { abort, applyTxn, decide, finish, forget, prepare } from '../txn/txn-apply.ts'
import { decodeDecision } from '../txn/txn-table.ts'
import { decodeTxn } from '../txn/txn.ts'
import { dropFeed, registerFeed } from '../watch/feed-commands.ts'
import type { Applying } from './applying.ts'
import { expiryVersion, type KeyAt, lifetimeOf, readEntry, toKeyAt } from './entry.ts'
import { increment } from './increment.ts'

type Answer = Uint8Array | KvError

export function applyCommand(range: Applying, kind: number, body: Uint8Array): Answer {
  switch (kind) {
    case KvCommand.put: {
      const { key, value } = readPut(body)
      return write(range, toKey(key), value)
    }
    case KvCommand.delete:
      return write(range, toKey(v1.DeleteRequest.decode(body).key), null)
    case KvCommand.compareAndSet:
      return compareAndSet(range, v1.CompareAndSetRequest.decode(body))
    case KvCommand.batch:
    case KvCommand.txn: {
      const { txn, home } = decodeTxn(kind, body)
      const reply = applyTxn(range, txn, home, kind === KvCommand.txn ? leaderTime(body) : 0)
      if (reply instanceof KvError) return reply
      return kind === KvCommand.txn ? v1.TxnReply.encode(reply).finish() : EMPTY
    }
    case KvCommand.increment: {
      const request = v1.IncrementRequest.decode(body)
      return refuseWrite(range, toKey(request.key)) ?? increment(range, request, request.ttlMs ? leaderTime(body) : 0)
    }
    case KvCommand.renew:
      return renew(range, toKeyAt(v1.KeyAt.decode(body)), leaderTime(body))
    case KvCommand.remove:
      return remove(range, v1.RemoveRequest.decode(body).keys.map(toKeyAt))
    case KvCommand.expire:
      return expire(range, v1.RemoveRequest.decode(body).keys.map(toKeyAt))
    case KvCommand.prepare:
      return prepare(range, body)
    case KvCommand.decide:
      return decide(range, decodeDecision(body)) ?? v1.TxnDecision.decode(body).reply
    case KvCommand.abort:
      return abort(range, decodeDecision(body).id)
    case KvCommand.finish:
      return finish(range, decodeDecision(body))
    case KvCommand.forget:
      return forget(range, decodeDecision(body).id)
    case KvCommand.registerFeed:
      return registerFeed(range, body)
    case KvCommand.dropFeed:
      return dropFeed(range, body)
    default:
      throw unknownCommand(kind)
  }
}

const leaderTime = (body: Uint8Array): number => v1.LeaderTime.decode(body).nowMs

function refuseWrite({ state, span }: Applying, key: string): KvError | null {
  if (!holds(span, key)) return outside()
  return state.txns.blocksWrite(key) ? locked() : null
}

function write(range: Applying, key: string, value: Uint8Array | null): Answer {
  const { state, pairs } = range
  const refusal = refuseWrite(range, key)
  if (refusal) return refusal
  if (value) state.put(pairs, key, value, state.advance(), null)
  else state.delete(pairs, key, state.advance())
  return EMPTY
}

function compareAndSet(range: Applying, { key: bytes, expect, value }: v1.CompareAndSetRequest): Answer {
  const key = toKey(bytes)
  const refusal = refuseWrite(range, key)
  if (refusal) return refusal
  const current = range.pairs.get(key) ?? null
  const succeeded = expect && current ? sameBytes(current, expect) : !expect && !current
  if (succeeded) write(range, key, value)
  return v1.CompareAndSetReply.encode(succeeded ? { succeeded } : { current }).finish()
}

function renew({ state, pairs, span }: Applying, { key, revision }: KeyAt, nowMs: number): Answer {
  if (!holds(span, key)) return outside()
  // Shared locks do not conflict: the value and the revision stay.
  if (state.txns.blocksRead(key)) return locked()
  const entry = readEntry(pairs, key)
  const ttlMs = entry?.revision === revision ? lifetimeOf(entry)?.ttlMs : 0
  if (!entry || !ttlMs) return EMPTY
  state.store(pairs, key, entry.value, revision, {
    ttlMs,
    deadlineMs: nowMs + ttlMs,
    renewedAt: state.advance(),
    lease: null,
  })
  return v1.RenewReply.encode({ alive: true, ttlMs }).finish()
}

function remove(range: Applying, keys: readonly KeyAt[]): Answer {
  const { state, pairs } = range
  const handled = writablePrefix(range, keys)
  const refusal = refuseWrite(range, keys[0]?.key ?? '')
  if (refusal) return refusal
  let count = 0
  for (const { key, revision } of keys.slice(0, handled)) {
    if (readEntry(pairs, key)?.revision !== revision) continue
    state.delete(pairs, key, state.advance())
    count++
  }
  return v1.RemoveReply.encode({ count, handled }).finish()
}

/** The revisions are expiry versions, so a key that was renewed or rewritten in the meantime stays. */
function expire(range: Applying, keys: readonly KeyAt[]): Answer {
  const { state, pairs } = range
  for (const { key, revision: version } of keys) {
    const entry = refuseWrite(range, key) ? undefined : readEntry(pairs, key)
    if (!entry || expiryVersion(entry.revision, lifetimeOf(entry)) !== version) continue
    state.delete(pairs, key, state.advance(), true)
  }
  return v1.RemoveReply.encode({ handled: writablePrefix(range, keys) }).finish()
}

function writablePrefix(range: Applying, keys: readonly KeyAt[]): number {
  const refused = keys.findIndex(({ key }) => refuseWrite(range, key))
  return refused < 0 ? keys.length : refused
}
