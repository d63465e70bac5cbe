/**
 * A hybrid logical clock (Kulkarni et al., 2014). Timestamps follow the wall clock but never go backwards. They have 48
 * bits of Unix milliseconds and a 16-bit counter, kept as two numbers to avoid bigint arithmetic. A counter overflow
 * increments the milliseconds, so the clock never waits.
 */
import { assert, type Clock } from '@base-kv/base'

export interface HlcTimestamp {
  readonly ms: number
  readonly counter: number
}

const COUNTER_MAX = 0xffff

export const hlcToBigint = (timestamp: HlcTimestamp): bigint =>
  (BigInt(timestamp.ms) << 16n) | BigInt(timestamp.counter)

export function hlcFromBigint(value: bigint): HlcTimestamp {
  assert(value >= 0n && value < 1n << 64n, 'a timestamp is an unsigned 64-bit number')
  return { ms: Number(value >> 16n), counter: Number(value & 0xffffn) }
}

export function compareHlc(a: HlcTimestamp, b: HlcTimestamp): number {
  return a.ms - b.ms || a.counter - b.counter
}

export interface HybridClockOptions {
  /**
   * Rejects timestamps further ahead of the wall clock, so that one bad packet cannot advance every clock. Default 24
   * h.
   */
  readonly aheadMaxMs?: number
}

export class HybridClock {
  readonly #clock: Clock
  readonly #aheadMaxMs: number
  // Invariant: (ms, counter) never decreases.
  #ms = 0
  #counter = 0

  constructor(options: HybridClockOptions, deps: { readonly clock: Clock }) {
    this.#clock = deps.clock
    this.#aheadMaxMs = options.aheadMaxMs ?? 24 * 3_600_000
  }

  /** A timestamp greater than all that were issued or observed before. */
  now(): HlcTimestamp {
    this.#moveTo(this.#wall())
    return { ms: this.#ms, counter: this.#counter }
  }

  /** Advances the clock to a remote timestamp. Returns false, without effect, if that is too far ahead. */
  observe(other: HlcTimestamp): boolean {
    const wall = this.#wall()
    if (other.ms - wall > this.#aheadMaxMs || other.counter > COUNTER_MAX || other.counter < 0) return false
    if (other.ms > this.#ms || (other.ms === this.#ms && other.counter > this.#counter)) {
      this.#ms = other.ms
      this.#counter = other.counter
    }
    return true
  }

  #wall(): number {
    return Math.max(0, Math.floor(this.#clock.wallMs()))
  }

  #moveTo(wall: number): void {
    if (wall > this.#ms) {
      this.#ms = wall
      this.#counter = 0
    } else if (this.#counter < COUNTER_MAX) {
      this.#counter++
    } else {
      this.#ms++
      this.#counter = 0
    }
  }
}
