/**
 * Resolves overlapping range boundaries. Reports are taken at different times, so they overlap while ranges split and
 * merge. Each split and merge raises the high half of `ver` above that of all parents, so the claim with the higher one
 * is newer. Each key goes to its newest claim, which yields disjoint pieces.
 */
import { type Boundary, compareEnds, compareKeys, compareStarts, contains } from '@base-kv/base'

/** A part of a claim, or all of it, that no newer claim covers. */
export interface Piece<T> {
  readonly boundary: Boundary
  readonly claim: T
}

/** Invariant: sorted by start and disjoint. Unclaimed keys leave gaps. */
export type Pieces<T> = readonly Piece<T>[]

/** @param claims the newest first */
export function layClaims<T extends { readonly boundary: Boundary }>(claims: Iterable<T>): Piece<T>[] {
  const pieces: Piece<T>[] = []
  for (const claim of claims) addUncovered(pieces, claim)
  return pieces
}

/** The piece that holds `key`. */
export function pieceOf<T>(pieces: Pieces<T>, key: Uint8Array): Piece<T> | undefined {
  return pieces[indexOfPiece(pieces, key)]
}

/** The index of the piece that holds `key`, or -1. */
export function indexOfPiece(pieces: Pieces<unknown>, key: Uint8Array): number {
  const at = firstEndingAfter(pieces, key)
  const piece = pieces[at]
  return piece !== undefined && contains(piece.boundary, key) ? at : -1
}

/** Adds the parts of `claim` that no piece covers yet. */
function addUncovered<T extends { readonly boundary: Boundary }>(pieces: Piece<T>[], claim: T): void {
  let { start } = claim.boundary
  const { end } = claim.boundary
  let at = firstEndingAfter(pieces, start)
  for (; at < pieces.length; at++) {
    const taken = (pieces[at] as Piece<T>).boundary
    if (taken.start !== null && end !== null && compareKeys(taken.start, end) >= 0) break
    if (compareStarts(start, taken.start) < 0) {
      pieces.splice(at, 0, { claim, boundary: { start, end: taken.start } })
      at++
    }
    if (compareEnds(taken.end, end) >= 0) return
    start = taken.end
  }
  pieces.splice(at, 0, { claim, boundary: { start, end } })
}

/** Index of the first piece that ends after `start`. */
function firstEndingAfter(pieces: Pieces<unknown>, start: Uint8Array | null): number {
  let low = 0
  let high = pieces.length
  while (low < high) {
    const middle = (low + high) >>> 1
    const { end } = (pieces[middle] as Piece<unknown>).boundary
    if (end === null || start === null || compareKeys(end, start) > 0) high = middle
    else low = middle + 1
  }
  return low
}
