/**
 * The records in leader checks, read index requests and store heartbeats. Each begins with a claim: "this replica leads
 * this range in this term, and that replica of yours follows it". Numbers are little-endian doubles.
 *
 *   claim       range ID (16 bytes), term, leader's replica ID, follower's replica ID
 *   heartbeat   a claim, commit index, first log index, and one byte that the follower sets to 1 if it accepts
 *
 * A reply repeats the records of its request. In the reply to a leader check, the term of each false claim is 0.
 */
import type { LogIndex, RangeId, ReplicaId, Term } from '@base-kv/base'
import { rangeOf, wireRange } from './wire-ids.ts'

export interface Claim {
  readonly range: RangeId
  readonly term: Term
  readonly leader: ReplicaId
  readonly follower: ReplicaId
}

export interface HeartbeatRecord extends Claim {
  readonly commit: LogIndex
  readonly logStart: LogIndex
}

const TERM_AT = 16
const LEADER_AT = 24
const FOLLOWER_AT = 32
const CLAIM_BYTES = 40
const COMMIT_AT = 40
const LOG_START_AT = 48
const ACCEPTED_AT = 56
const HEARTBEAT_BYTES = 57

function writeClaim(body: Buffer, at: number, { range, term, leader, follower }: Claim): void {
  body.set(wireRange(range), at)
  body.writeDoubleLE(term, at + TERM_AT)
  body.writeDoubleLE(leader, at + LEADER_AT)
  body.writeDoubleLE(follower, at + FOLLOWER_AT)
}

const claimAt = (body: Buffer, at: number): Claim => ({
  range: rangeOf(body, at),
  term: integerAt(body, at + TERM_AT) as Term,
  leader: integerAt(body, at + LEADER_AT) as ReplicaId,
  follower: integerAt(body, at + FOLLOWER_AT) as ReplicaId,
})

/** 0, which matches no term or replica and commits nothing, unless the number is a positive safe integer. */
function integerAt(body: Buffer, at: number): number {
  const value = body.readDoubleLE(at)
  // Math.trunc returns a small integer unboxed, as the Raft core's fields expect.
  return Number.isSafeInteger(value) && value > 0 ? Math.trunc(value) : 0
}

// ---- claims ---------------------------------------------------------------------------------------------------------

export function encodeClaims(claims: readonly Claim[]): Buffer {
  const body = Buffer.allocUnsafe(claims.length * CLAIM_BYTES)
  for (const [index, claim] of claims.entries()) writeClaim(body, index * CLAIM_BYTES, claim)
  return body
}

/** Null if the body is too short. */
export const firstClaim = (body: Uint8Array): Claim | null =>
  body.length < CLAIM_BYTES ? null : claimAt(Buffer.from(body.subarray(0, CLAIM_BYTES)), 0)

/** Builds the reply to a leader check. */
export function answerClaims(request: Uint8Array, isTrue: (claim: Claim) => boolean): Buffer {
  const body = Buffer.from(request.subarray(0, request.length - (request.length % CLAIM_BYTES)))
  for (let at = 0; at < body.length; at += CLAIM_BYTES) {
    if (!isTrue(claimAt(body, at))) body.writeDoubleLE(0, at + TERM_AT)
  }
  return body
}

/** Whether the reply repeats the request's claim number `index` unchanged. */
export function isConfirmed(request: Buffer, reply: Uint8Array, index: number): boolean {
  const start = index * CLAIM_BYTES
  const end = start + CLAIM_BYTES
  return end <= reply.length && request.compare(reply, start, end, start, end) === 0
}

// ---- heartbeats -----------------------------------------------------------------------------------------------------

export function encodeHeartbeats(records: readonly HeartbeatRecord[]): Buffer {
  const body = Buffer.alloc(records.length * HEARTBEAT_BYTES)
  for (const [index, record] of records.entries()) {
    const at = index * HEARTBEAT_BYTES
    writeClaim(body, at, record)
    body.writeDoubleLE(record.commit, at + COMMIT_AT)
    body.writeDoubleLE(record.logStart, at + LOG_START_AT)
  }
  return body
}

/** Passes each record of a request to `accepts`, and builds the reply from the results. */
export function answerHeartbeats(
  request: Uint8Array,
  accepts: (claim: Claim, commit: LogIndex, logStart: LogIndex) => boolean,
): Buffer {
  const body = Buffer.from(request)
  for (let at = 0; at + HEARTBEAT_BYTES <= body.length; at += HEARTBEAT_BYTES) {
    const commit = integerAt(body, at + COMMIT_AT) as LogIndex
    const logStart = integerAt(body, at + LOG_START_AT) as LogIndex
    body[at + ACCEPTED_AT] = accepts(claimAt(body, at), commit, logStart) ? 1 : 0
  }
  return body
}

export function forEachHeartbeatAnswer(reply: Uint8Array, visit: (claim: Claim, isAccepted: boolean) => void): void {
  const body = Buffer.from(reply.buffer, reply.byteOffset, reply.length)
  for (let at = 0; at + HEARTBEAT_BYTES <= body.length; at += HEARTBEAT_BYTES)
    visit(claimAt(body, at), body[at + ACCEPTED_AT] === 1)
}
