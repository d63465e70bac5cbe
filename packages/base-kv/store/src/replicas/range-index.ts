/** Maps keys to local replicas. Where boundaries overlap, the newer boundary (the higher `ver.high`) wins. */
import { type Boundary, compareEnds, compareStarts, type RangeId } from '@base-kv/base'
import { indexOfPiece, layClaims, type Piece, pieceOf } from '@base-kv/landscape'
import type { Range } from '@base-kv/range'

interface Claim {
  readonly range: Range
  readonly high: number
  readonly boundary: Boundary
}

export class RangeIndex {
  readonly #ranges: () => Iterable<Range>
  // Null when the index must be rebuilt.
  #pieces: Piece<Claim>[] | null = null

  constructor(ranges: () => Iterable<Range>) {
    this.#ranges = ranges
  }

  /** Invalidates the index after a replica was added or removed, or its boundary changed. */
  changed(): void {
    this.#pieces = null
  }

  /** Updates the index in place after a split, to avoid a rebuild over thousands of replicas. */
  split(left: Range, right: Range): void {
    const halves = [claimOf(left), claimOf(right)]
    const [first, second] = halves
    const key = right.boundary?.start
    if (!this.#pieces || !first || !second || !key) return this.changed()
    const at = indexOfPiece(this.#pieces, key)
    const whole = this.#pieces[at]
    // If another replica overlapped the range, it has no single piece to replace.
    const isWhole =
      whole?.claim.range === left &&
      compareStarts(whole.boundary.start, first.boundary.start) === 0 &&
      compareEnds(whole.boundary.end, second.boundary.end) === 0
    if (!isWhole) return this.changed()
    this.#pieces.splice(at, 1, piece(first), piece(second))
  }

  /** Updates the index in place after a merge. */
  merged(left: Range, right: RangeId): void {
    const claim = claimOf(left)
    if (!this.#pieces || !claim) return this.changed()
    const { start, end } = claim.boundary
    const at = start === null ? 0 : indexOfPiece(this.#pieces, start)
    const [first, second] = this.#pieces.slice(Math.max(at, 0), at + 2)
    const areWhole =
      first?.claim.range === left &&
      second?.claim.range.id === right &&
      compareStarts(first.boundary.start, start) === 0 &&
      compareEnds(second.boundary.end, end) === 0
    if (!areWhole) return this.changed()
    this.#pieces.splice(at, 2, piece(claim))
  }

  /** The local replica that holds `key`. Uninitialised replicas hold no keys. */
  find(key: Uint8Array): Range | undefined {
    this.#pieces ??= this.#build()
    return pieceOf(this.#pieces, key)?.claim.range
  }

  #build(): Piece<Claim>[] {
    const claims = [...this.#ranges()].flatMap((range) => claimOf(range) ?? [])
    return layClaims(claims.sort((a, b) => b.high - a.high))
  }
}

function claimOf(range: Range): Claim | null {
  const { boundary, ver } = range
  return boundary && { range, high: ver.high, boundary }
}

const piece = (claim: Claim): Piece<Claim> => ({ claim, boundary: claim.boundary })
