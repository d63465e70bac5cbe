/**
 * The Paxos acceptor (Lamport, "Paxos Made Simple", 2001) for one service's first range. It rejects ballots below the
 * highest that it has promised, and reports its last accepted proposal. Its state must be durable before a response
 * reveals it.
 */
import type { HostId, RangeId, StoreId } from '@base-kv/base'

/** A proposal number. Host IDs are unique to one run of a process, so no two proposers share a ballot. */
export interface Ballot {
  readonly round: number
  readonly host: HostId
}

export interface FirstRange {
  readonly range: RangeId
  readonly voters: readonly StoreId[]
}

export interface AcceptorState {
  readonly promised: Ballot | null
  // Invariant: its ballot <= promised.
  readonly accepted: { readonly ballot: Ballot; readonly first: FirstRange } | null
  // Invariant: set once.
  readonly decided: FirstRange | null
}

export type BootstrapRequest =
  /** Reads the acceptor's state without changing it. */
  | { readonly kind: 'ask' }
  | { readonly kind: 'prepare'; readonly ballot: Ballot }
  | { readonly kind: 'accept'; readonly ballot: Ballot; readonly first: FirstRange }
  /** Announces the decision. */
  | { readonly kind: 'decided'; readonly first: FirstRange }

export const emptyAcceptorState: AcceptorState = { promised: null, accepted: null, decided: null }

/** @returns the same object if the request changes nothing */
export function applyRequest(promises: AcceptorState, question: BootstrapRequest): AcceptorState {
  if (question.kind === 'ask' || promises.decided) return promises
  if (question.kind === 'decided') return { ...promises, decided: question.first }
  const { ballot } = question
  if (compareBallots(ballot, promises.promised) < 0) return promises
  if (question.kind === 'prepare') return { ...promises, promised: ballot }
  return { ...promises, promised: ballot, accepted: { ballot, first: question.first } }
}

export function compareBallots(a: Ballot | null, b: Ballot | null): number {
  if (!a || !b) return Number(a !== null) - Number(b !== null)
  if (a.round !== b.round) return a.round - b.round
  return a.host === b.host ? 0 : a.host < b.host ? -1 : 1
}
