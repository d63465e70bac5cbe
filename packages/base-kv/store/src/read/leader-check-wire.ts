/**
 * Wire format of leadership checks. A request lists claims: "this replica leads this range in this term, and that replica
 * of yours follows it". The reply repeats the list, with the term of each false claim set to 0.
 *
 *   claim   range ID (16 bytes), then term, leader's replica ID and follower's replica ID (little-endian doubles)
 */
import type { RangeId, ReplicaId, Term } from '@base-kv/base/internal'
import { rangeOf, wireRange } from '../transport/raft-wire.ts'

/** Beside the Raft core's message types, on the same streams. Releases before 0.2.0 drop them. */
export const LeaderCheckType = { request: 140, reply: 141 } as const

export interface Claim {
  readonly range: RangeId
  readonly term: Term
  readonly leader: ReplicaId
  readonly follower: ReplicaId
}

const TERM_AT = 16
const LEADER_AT = 24
const FOLLOWER_AT = 32
const CLAIM_BYTES = 40

export function encodeClaims(claims: readonly Claim[]): Buffer {
  const body = Buffer.allocUnsafe(claims.length * CLAIM_BYTES)
  let at = 0
  for (const { range, term, leader, follower } of claims) {
    body.set(wireRange(range), at)
    body.writeDoubleLE(term, at + TERM_AT)
    body.writeDoubleLE(leader, at + LEADER_AT)
    body.writeDoubleLE(follower, at + FOLLOWER_AT)
    at += CLAIM_BYTES
  }
  return body
}

const claimAt = (body: Buffer, at: number): Claim => ({
  range: rangeOf(body.subarray(at, at + TERM_AT)),
  term: body.readDoubleLE(at + TERM_AT) as Term,
  leader: body.readDoubleLE(at + LEADER_AT) as ReplicaId,
  follower: body.readDoubleLE(at + FOLLOWER_AT) as ReplicaId,
})

/** Null if the body is too short. The numbers are untrusted, and may only be compared. */
export const firstClaim = (body: Uint8Array): Claim | null =>
  body.length < CLAIM_BYTES ? null : claimAt(Buffer.from(body.subarray(0, CLAIM_BYTES)), 0)

/** Builds the reply to a request's body. The numbers in a claim are untrusted: `isTrue` may only compare them. */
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
