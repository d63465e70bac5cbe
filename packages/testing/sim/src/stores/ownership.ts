/**
 * Checks which range serves each key. A range's true state is that of the replica that has applied the most, even if its
 * process has ended: applied entries are committed, so every later linearizable read reflects them under any leader. The
 * serving ranges must tile the key space at all times. An overlap would give a key two leaders, and a gap would leave it
 * permanently unserved.
 *
 * During a merge the right range is frozen: it no longer serves, and its keys are not yet in another range.
 */
import { compareEnds, compareKeys, compareStarts, contains, covers, type Boundary, type RangeId } from '@base-kv/base'
import { decodeState, type ReplicatedState } from '@base-kv/range'
import type { RangeRecord } from '@base-kv/storage'
import { must, Violation } from '../checkers/violation.ts'

export interface NewestRange {
  readonly id: RangeId
  readonly applied: number
  readonly state: ReplicatedState
}

export class Ownership {
  readonly #newest = new Map<RangeId, NewestRange>()
  // Encoded states, so that only changed ones are decoded.
  readonly #states = new Map<RangeId, Uint8Array>()
  readonly #givenUp = new Set<RangeId>()
  #isStale = false

  /** A script has lost every replica of the key's range on purpose: its keys may be unserved, and one new range may take them. */
  giveUp(key: Uint8Array): void {
    for (const { id, state } of this.serving) if (contains(state.boundary, key)) this.#givenUp.add(id)
  }

  /** Records a replica's applied state. */
  saw(id: RangeId, { applied, state: bytes, boundary }: RangeRecord): void {
    const known = this.#newest.get(id)
    if (known && known.applied >= applied.index) return
    const before = this.#states.get(id)
    if (known && before === bytes) {
      this.#newest.set(id, { ...known, applied: applied.index })
      return
    }
    const state = decodeState(bytes)
    must(
      'boundary',
      sameBoundary(boundary, state.boundary),
      () => `${id}: the record says ${show(boundary)}, the state ${show(state.boundary)}`,
    )
    if (known) {
      const isForward =
        state.ver.high > known.state.ver.high ||
        (state.ver.high === known.state.ver.high && state.ver.low >= known.state.ver.low)
      must('versions go forward', isForward, () => `${id} went from ${verText(known.state)} to ${verText(state)}`)
      const isMoved = !sameBoundary(known.state.boundary, state.boundary)
      must(
        'another boundary, another version',
        !isMoved || state.ver.high > known.state.ver.high,
        () => `${id} went from ${show(known.state.boundary)} to ${show(state.boundary)} at ${verText(state)}`,
      )
    }
    this.#states.set(id, bytes)
    this.#newest.set(id, { id, applied: applied.index, state })
    this.#isStale = true
  }

  get ranges(): readonly NewestRange[] {
    return [...this.#newest.values()]
  }

  newest(id: RangeId): NewestRange | undefined {
    return this.#newest.get(id)
  }

  /** The serving ranges, in key order. */
  get serving(): readonly NewestRange[] {
    return this.ranges
      .filter(({ id, state }) => serves(state) && !this.#givenUp.has(id))
      .toSorted((a, b) => compareStarts(a.state.boundary.start, b.state.boundary.start))
  }

  /** The ranges that hold the only copy of their keys, including frozen ones that have not been absorbed yet. */
  get living(): readonly NewestRange[] {
    const serving = this.serving
    const frozen = this.ranges.filter(
      ({ state }) =>
        state.state === 'WaitingForMerge' &&
        !serving.some((one) => one.state.ver.high > state.ver.high && covers(one.state.boundary, state.boundary)),
    )
    return [...serving, ...frozen]
  }

  /** Whether some keys are unserved because their range is frozen. */
  get hasGap(): boolean {
    return !tiles(
      this.serving.map(({ state }) => state.boundary),
      { start: null, end: null },
    )
  }

  /** After each event. */
  check(): void {
    if (!this.#isStale) return
    this.#isStale = false
    let at: Boundary['end'] = null
    let before: NewestRange | null = null
    for (const one of this.serving) {
      const { start } = one.state.boundary
      if (before && at === null)
        throw new Violation('one serving range', `${one.id} begins behind the end of the key space: ${this.text}`)
      const isTwice = before ? compareStarts(at, start) > 0 : false
      must('one serving range', !isTwice, () => `keys from ${show({ start, end: at })} are served twice: ${this.text}`)
      const isGap = before ? compareStarts(at, start) < 0 : start !== null
      if (isGap) this.#mustBeFrozen({ start: at, end: start })
      at = one.state.boundary.end
      before = one
    }
    if (!before || at !== null) this.#mustBeFrozen({ start: at, end: null })
  }

  #mustBeFrozen(gap: Boundary): void {
    const frozen = this.ranges
      .filter(({ id, state }) => state.state === 'WaitingForMerge' || this.#givenUp.has(id))
      .map(({ state }) => state.boundary)
    const isCovered = tiles(frozen, gap)
    must('no gap', isCovered, () => `nothing serves ${show(gap)}: ${this.text}`)
  }

  get text(): string {
    return this.ranges
      .map(
        ({ id, applied, state }) =>
          `${id.slice(-6)} ${verText(state)} ${state.state} ${show(state.boundary)} at ${applied}`,
      )
      .join('; ')
  }
}

const serves = ({ state }: ReplicatedState): boolean =>
  state === 'Normal' || state === 'ConfigChanging' || state === 'PreparedMerging'
const verText = ({ ver }: ReplicatedState): string => `${ver.high}-${ver.low}`
/** Whether the boundaries cover the gap contiguously. */
export function tiles(boundaries: readonly Boundary[], gap: Boundary): boolean {
  let at = gap.start
  for (let left = boundaries.length; left >= 0; left--) {
    const next = boundaries.find(
      ({ start, end }) => compareStarts(start, at) <= 0 && (end === null || at === null || compareKeys(end, at) > 0),
    )
    if (!next) return false
    if (compareEnds(next.end, gap.end) >= 0) return true
    at = next.end
  }
  return false
}

const sameBoundary = (a: Boundary, b: Boundary): boolean =>
  compareStarts(a.start, b.start) === 0 && compareEnds(a.end, b.end) === 0
export const show = ({ start, end }: Boundary): string =>
  `[${start ? Buffer.from(start).toString() : ''}, ${end ? Buffer.from(end).toString() : ''})`
