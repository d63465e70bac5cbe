/**
 * Pins: manual splits and leader transfers that the balancers must not undo.
 *
 * They live in the gossiped registers, which are few and last-writer-wins. So each node writes only its own register
 * for a service, `p/SERVICE/NODE`, with one line per pin. Of several lines about one subject, the highest edit number
 * wins. Unpinning writes an expired line, which is kept as long as another register has an unexpired one.
 */
import { type Clock, KvError, type RangeId, type StoreId } from '@base-kv/base'
import type { Landscape, RangeDescriptor } from '@base-kv/landscape'
import { type Pins, rangeUsage } from '@base-kv/runtime/internal'
import type { Registers } from './override-registers.ts'

export type PinTarget =
  | { readonly kind: 'split'; readonly key: Uint8Array }
  | { readonly kind: 'leader'; readonly range: RangeId; readonly store: StoreId }

export interface Pin {
  readonly target: PinTarget
  /** For a split, the range that starts at the key. */
  readonly range: RangeDescriptor
  /** Wall-clock time; Infinity if the pin does not expire. */
  readonly expiresAtMs: number
}

export interface PinBookDeps {
  readonly clock: Clock
  /** All current registers. */
  choices(): Registers
  /** Writes registers, and waits until a second live node has them. An empty text clears one. */
  choose(choices: Registers): Promise<'accepted' | 'overtaken' | 'notSpread'>
}

interface Line {
  readonly edit: number
  readonly expiresAtMs: number
  readonly store: string
}

type Lines = ReadonlyMap<string, Line>
type Edits = Map<string, Omit<Line, 'edit'>>

const DAY_MS = 86_400_000
const DEFAULT_MS = { split: 30 * DAY_MS, leader: DAY_MS }
/** Longer pins do not expire. */
const DURATION_MAX_MS = 36_500 * DAY_MS
/** Within gossip's limits for one value and for one message with all registers. */
const REGISTER_BYTES_MAX = 240 * 1024
const TOTAL_BYTES_MAX = 720 * 1024

export class PinBook {
  readonly #writer: string
  readonly #deps: PinBookDeps
  readonly #parsed = new Map<string, { readonly text: string; readonly lines: Lines }>()
  /** By service, the edits that wait for the write in flight. They are then written together. */
  readonly #queued = new Map<string, { readonly edits: Edits; readonly written: Promise<void> }>()
  /** By service and subject, as of the last `takeUnpinned`. */
  readonly #expiries = new Map<string, ReadonlyMap<string, number>>()
  #lastWrite: Promise<unknown> = Promise.resolve()

  /** @param writer this node's name */
  constructor(writer: string, deps: PinBookDeps) {
    this.#writer = writer
    this.#deps = deps
  }

  /** The unexpired pins on the ranges of `landscape`, in key order. */
  list(service: string, landscape: Landscape): Pin[] {
    const registers = [...this.#registers(service).values()]
    const nowMs = this.#deps.clock.wallMs()
    const pins: Pin[] = []
    for (const { range } of registers.length > 0 ? rangeUsage(landscape).values() : []) {
      const key = range.boundary.start
      const split = key && newest(registers, digest(key))
      if (split && split.expiresAtMs > nowMs)
        pins.push({ target: { kind: 'split', key }, range, expiresAtMs: split.expiresAtMs })
      const leader = newest(registers, range.id)
      if (leader && leader.expiresAtMs > nowMs) {
        pins.push({
          target: { kind: 'leader', range: range.id, store: leader.store as StoreId },
          range,
          expiresAtMs: leader.expiresAtMs,
        })
      }
    }
    return pins
  }

  forBalancers(service: string, landscape: Landscape): Pins {
    const splits = new Map<RangeId, { leftMs: number }>()
    const leaders = new Map<RangeId, { store: StoreId; leftMs: number }>()
    const nowMs = this.#deps.clock.wallMs()
    for (const { target, range, expiresAtMs } of this.list(service, landscape)) {
      if (target.kind === 'split') splits.set(range.id, { leftMs: expiresAtMs - nowMs })
      else leaders.set(range.id, { store: target.store, leftMs: expiresAtMs - nowMs })
    }
    return { splits, leaders }
  }

  /** Whether a pin of the service was removed before its expiry since the previous call. */
  takeUnpinned(service: string): boolean {
    const registers = [...this.#registers(service).values()]
    const nowMs = this.#deps.clock.wallMs()
    const before = this.#expiries.get(service) ?? []
    const expiries = new Map<string, number>()
    for (const lines of registers) {
      for (const subject of lines.keys()) expiries.set(subject, newest(registers, subject)?.expiresAtMs ?? 0)
    }
    this.#expiries.set(service, expiries)
    return [...before].some(([subject, expiresAtMs]) => expiresAtMs > nowMs && (expiries.get(subject) ?? 0) <= nowMs)
  }

  /**
   * Resolves when the change is on two disks, or on one in a cluster of one node.
   * @param durationMs absent: the default of each kind; 0: unpin; negative: until unpinned
   * @throws KvError NoSpace if there are too many pins; OutcomeUnknown if no other node acknowledged the change
   */
  set(service: string, targets: readonly PinTarget[], durationMs?: number): Promise<void> {
    let batch = this.#queued.get(service)
    if (batch === undefined) {
      const edits: Edits = new Map()
      batch = { edits, written: this.#lastWrite.then(() => this.#write(service, edits)) }
      this.#lastWrite = batch.written.catch(() => {})
      this.#queued.set(service, batch)
    }
    for (const target of targets) {
      const ms = durationMs ?? DEFAULT_MS[target.kind]
      const expiresAtMs =
        ms === 0 ? 0 : ms > 0 && ms <= DURATION_MAX_MS ? this.#deps.clock.wallMs() + ms : Number.POSITIVE_INFINITY
      if (target.kind === 'split') batch.edits.set(digest(target.key), { expiresAtMs, store: '' })
      else batch.edits.set(target.range, { expiresAtMs, store: ms === 0 ? '' : target.store })
    }
    return batch.written
  }

  async #write(service: string, edits: Edits): Promise<void> {
    this.#queued.delete(service)
    const key = `p/${service}/${this.#writer}`
    const registers = this.#registers(service)
    const all = [...registers.values()]
    const own = new Map(registers.get(key))
    registers.delete(key)
    const others = [...registers.values()]
    for (const [subject, edit] of edits) own.set(subject, { ...edit, edit: (newest(all, subject)?.edit ?? 0) + 1 })
    const nowMs = this.#deps.clock.wallMs()
    for (const [subject, { edit, expiresAtMs }] of own) {
      const isSuperseded = (newest(others, subject)?.edit ?? 0) > edit
      const isNeeded = expiresAtMs > nowMs || others.some((lines) => (lines.get(subject)?.expiresAtMs ?? 0) > nowMs)
      if (isSuperseded || !isNeeded) own.delete(subject)
    }
    const text = encode(own)
    const choices = this.#deps.choices()
    const before = choices.get(key) ?? ''
    if (text === before) return
    const total = [...choices.values()].reduce((sum, value) => sum + value.length, text.length - before.length)
    const isPinning = [...edits.values()].some(({ expiresAtMs }) => expiresAtMs > 0)
    if (text.length > REGISTER_BYTES_MAX || (isPinning && total > TOTAL_BYTES_MAX)) {
      throw new KvError('NoSpace', 'too many pins', {
        hint: 'remove some with `base-kv balancer unpin --range ID`, or disable range-merge instead',
      })
    }
    if ((await this.#deps.choose(new Map([[key, text]]))) === 'accepted') return
    throw new KvError('OutcomeUnknown', 'no other node acknowledged the pin change in time', {
      hint: 'see `base-kv balancer pins`',
    })
  }

  /** In key order, so that all nodes break ties alike. */
  #registers(service: string): Map<string, Lines> {
    const texts = [...this.#deps.choices()].filter(([key]) => key.startsWith(`p/${service}/`))
    return new Map(
      texts
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([key, text]) => {
          const cached = this.#parsed.get(key)
          const lines = cached?.text === text ? cached.lines : decode(text)
          this.#parsed.set(key, { text, lines })
          return [key, lines]
        }),
    )
  }
}

/** Of concurrent edits, the one that lasts longer wins. */
function newest(registers: readonly Lines[], subject: string): Line | undefined {
  let best: Line | undefined
  for (const lines of registers) {
    const line = lines.get(subject)
    if (line && (!best || (line.edit - best.edit || line.expiresAtMs - best.expiresAtMs) > 0)) best = line
  }
  return best
}

/** Each line is `SUBJECT EDIT EXPIRY [STORE]`. The expiry is in seconds, in base 36, or `-` for none. */
const encode = (lines: Lines): string =>
  Array.from(lines, ([subject, { edit, expiresAtMs, store }]) => {
    const expiry = Number.isFinite(expiresAtMs) ? Math.ceil(expiresAtMs / 1_000).toString(36) : '-'
    return `${subject} ${edit} ${expiry} ${store}`.trimEnd()
  }).join('\n')

function decode(text: string): Lines {
  const lines = new Map<string, Line>()
  for (const [, subject = '', edit, expiry = '', store = ''] of text.matchAll(
    /^(\w+) (\d+) (-|[0-9a-z]{1,8})(?: (\S+))?$/gm,
  )) {
    const expiresAtMs = expiry === '-' ? Number.POSITIVE_INFINITY : Number.parseInt(expiry, 36) * 1_000
    lines.set(subject, { edit: Number(edit), expiresAtMs, store })
  }
  return lines
}

const digests = new WeakMap<Uint8Array, string>()

/** 64-bit FNV-1a, because keys can be long. A collision would only pin or unpin a second split. */
function digest(key: Uint8Array): string {
  const text =
    digests.get(key) ??
    key
      .reduce((hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n), 0xcbf29ce484222325n)
      .toString(36)
  digests.set(key, text)
  return text
}
