/** What defines a command of kv.store, and the parts that several definitions share. */
import { KvError, type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import type { Gateway, GatewayReply, GatewayRequest } from '@base-kv/server'
import { type Key, keyBytes } from '@base-kv/storage'
import { firstKey, type KvLimits, locked, outside } from '../kv-commands.ts'
import type { TurnRole } from '../locks/queue-policies.ts'
import { holds, justBefore, type Span, toKey } from '../spans.ts'
import type { KvState } from '../state/kv-state.ts'
import type { TxnId } from '../txn/txn-table.ts'
import { type Txn, writtenKeys } from '../txn/txn.ts'
import type { CommandClaim } from '../txn/wait-queue.ts'

/** The members are in the order in which a command meets them. Those after `check` get only valid bodies. */
export interface Command {
  /** Its number in the log. */
  readonly kind: number
  /** null if only nodes send it. */
  readonly request: ClientRequest | null
  /** See `Coprocessor.isAtomic`, `isUrgent`, `isRenewal` and `isBackgroundCommand`. */
  readonly traits: readonly ('atomic' | 'urgent' | 'renewal' | 'background')[]
  /** Whether a nearly full disk accepts it: it deletes keys, or keeps locks and watches alive or releases them. */
  freesSpace(body: Uint8Array): boolean
  /**
   * Rejects a malformed or oversized body before it is logged.
   * @throws if the body cannot be decoded
   */
  check(body: Uint8Array, limits: KvLimits): KvError | null
  /** Why the leader should not log it now. `apply` checks boundaries again. */
  admit(body: Uint8Array, leader: Leader): KvError | null
  /** The keys whose locks it waits for, in the range with this span. `apply` checks the locks again. */
  claim(body: Uint8Array, span: Span): CommandClaim | null
  /** What it may write, judged before it is applied. */
  writes(body: Uint8Array): readonly Written[]
  /** How many stored values of any size it reads. */
  reads(body: Uint8Array): number
  /** The keys that `apply` may read, so that they can be loaded first. Absent if there are none. */
  readKeys?(body: Uint8Array): readonly Key[]
  /** Below this feature level, `apply` does not read `readKeys`. */
  readonly readsFromLevel?: number
  /** The keys that it may delete or give a lifetime. `apply` reads them if they are watched or may be in the expiry index. */
  deletedKeys?(body: Uint8Array): readonly string[]
  /** It deletes with `KvState.deleteUnread`, so of its `deletedKeys` it reads only the watched ones. */
  readonly deletesUnread?: true
  /** The body to log, with what only the leader knows. */
  complete(body: Uint8Array, leader: Leader): Uint8Array
  /** Its effect from level 2 on. Deterministic: it depends only on the body and the replicated state. */
  apply(body: Uint8Array, range: Applying): Uint8Array | KvError
}

export interface ClientRequest {
  /** Its field in a pipeline operation. Capitalized, it is also its unary RPC. */
  readonly operation: Exclude<NonNullable<v1.RawPipelineOp['op']>, 'get' | 'scan' | 'call' | 'readSnapshot'>
  /**
   * Runs on the node that received the request.
   * @throws if the body cannot be decoded
   */
  routingKey(body: Uint8Array): Uint8Array | KvError
  /** Replaces `gateway.execute` for a request that takes its node more than one step. */
  execute?(request: GatewayRequest, reply: GatewayReply, deps: RequestDeps): void
}

export interface RequestDeps {
  readonly gateway: Gateway
  readonly timers: Timers
}

/** A range at its leader, before a command is logged. */
export interface Leader {
  readonly span: Span
  /** The range's feature level. */
  level(): number
  /** Refuses a command that needs the time of a majority of voters until the leader has it. */
  awaitClock(isNeeded: boolean): KvError | null
  timeMs(isByQuorum: boolean): number
  hasLockWaiters(key: string): boolean
  /** The first of these keys at which a caller waits for its turn ahead of `ticket`. Ticket 0 comes last. */
  earlierTurnAt(keys: readonly string[], ticket: number, roles: readonly TurnRole[]): string | undefined
  isCoordinating(id: TxnId): boolean
  proposingPrepare(claim: CommandClaim): void
}

/** A range while it applies one command. */
export interface Applying {
  readonly state: KvState
  readonly pairs: RangeWriter
  /** The range's boundary. */
  readonly span: Span
}

export interface Written {
  readonly key: string
  /** The value, or a stand-in that is at least as long. Null if there is none. */
  readonly value: Uint8Array | null
}

export const NO_KEYS: readonly string[] = []

/** A command that only nodes send, and that the leader logs as it is. */
export const FROM_NODE = {
  request: null,
  freesSpace: () => true,
  admit: () => null,
  claim: () => null,
  reads: () => 0,
  complete: (body) => body,
} satisfies Partial<Command>

/** The check of a body that a node built from validated requests, and that only has to decode. */
export const decodes =
  (decode: (body: Uint8Array) => unknown): Command['check'] =>
  (body) => {
    decode(body)
    return null
  }

/** For a body with its key in field 1. */
export function writesFirstKey(body: Uint8Array, value: Uint8Array): Written[] {
  const key = firstKey(body)
  return key instanceof KvError ? [] : [{ key: toKey(key), value }]
}

/** For a body with its key in field 1. */
export function claimFirstKey(body: Uint8Array): CommandClaim | null {
  const key = firstKey(body)
  return key instanceof KvError ? null : { writes: [toKey(key)], reads: NO_KEYS }
}

/** For a body with its key in field 1. */
export const onlyFirstKey = (body: Uint8Array): readonly string[] => claimFirstKey(body)?.writes ?? NO_KEYS

export function refuseWrite({ state, span }: Applying, key: string): KvError | null {
  if (!holds(span, key)) return outside()
  return state.txns.blocksWrite(key) ? locked() : null
}

/** The `turn` to log, which names a key if the transaction must give way to an earlier caller there. */
export function yieldedTurn(
  txn: Txn,
  turn: v1.TxnTurn.$Properties | null | undefined,
  leader: Leader,
): v1.TxnTurn.$Properties | null | undefined {
  if (!turn) return turn
  // A commit yields only to callers whose reads it may change. Otherwise callers that never conflict would keep each other queued.
  const ticket = turn.writeOnlyTicket ?? turn.ticket ?? 0
  const written = writtenKeys(txn)
  let key = leader.earlierTurnAt(written, ticket, turn.writeOnlyTicket == null ? ['reads', 'unknown'] : ['reads'])
  for (const span of txn.spans) {
    // A scan with a limit reaches further as its keys are deleted, so a waiter's span may share only the edge at which the
    // scan begins. That is the end for a reverse scan, whose span starts at the last key that it has taken.
    const edges = written.includes(span.start) ? [span.start, justBefore(span.end)] : [span.start]
    const isChanged = written.some((one) => holds(span, one))
    if (leader.earlierTurnAt(edges, ticket, isChanged ? ['reads', 'unknown'] : ['unknown']) !== undefined)
      key ??= span.start
  }
  return key === undefined ? turn : { yieldsAt: keyBytes(key) }
}

/** The last occurrence of a protobuf field wins, so a client cannot supply the time. */
export const withTime = (body: Uint8Array, nowMs: number): Uint8Array =>
  Buffer.concat([body, v1.LeaderTime.encode({ nowMs }).finish()])

/** The `check` of a command that reads this must call it too, because it throws on some bodies that otherwise decode. */
export const leaderTime = (body: Uint8Array): number => v1.LeaderTime.decode(body).nowMs
