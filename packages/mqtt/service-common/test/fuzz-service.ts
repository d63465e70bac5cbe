/**
 * Fuzzes one service's commands and queries. A command that passes `check` is logged and applied by every replica, so one that
 * throws on apply would crash them all. A query may throw a KvError.
 */
import { type Clock, compareKeys, KvError, wholeKeySpace } from '@base-kv/base'
import type { Coprocessor, RangeReader, RangeWriter } from '@base-kv/range'
import {
  type Key,
  keyBytes,
  type LateValue,
  type Pair,
  type RangeView,
  type ScanOptions,
  type Step,
} from '@base-kv/storage'
import { fuzz, VirtualTime } from '@base-kv/test-kit'

interface Requests {
  /** One sample per kind. Each must have an effect after those before it. */
  readonly commands: readonly (readonly [kind: number, body: Uint8Array])[]
  readonly queries: readonly (readonly [kind: number, body: Uint8Array])[]
}

export async function fuzzService(
  name: string,
  makeCoprocessor: (deps: { readonly clock: Clock }) => Coprocessor,
  { commands, queries }: Requests,
): Promise<void> {
  const service = makeCoprocessor({ clock: new VirtualTime() })
  const logged = (kind: number, body: Uint8Array): Uint8Array => service.complete?.(kind, body) ?? body
  const prepared = new Pairs()
  for (const [kind, body] of commands) {
    const refusal = service.check(kind, body) ?? service.mutate(kind, logged(kind, body), prepared)
    if (refusal instanceof KvError)
      throw new Error(`the corpus is wrong: ${kind} of ${name} is refused`, { cause: refusal })
  }
  for (const kind of new Set(commands.map(([one]) => one))) {
    const take = (body: Uint8Array): Uint8Array | KvError => {
      const refusal = service.check(kind, body)
      if (refusal) return refusal
      try {
        return service.mutate(kind, logged(kind, body), prepared.copy())
      } catch (thrown) {
        throw new Error(`applying it throws "${String(thrown)}"`, { cause: thrown })
      }
    }
    const corpus = commands.flatMap(([one, body]) => (one === kind ? [body] : []))
    await tried(`command ${kind} of ${name}`, corpus, take)
  }
  for (const [kind, body] of queries) {
    const take = (asked: Uint8Array): Promise<Uint8Array> => Promise.resolve(service.query(kind, asked, prepared))
    await tried(`query ${kind} of ${name}`, [body], take)
  }
}

async function tried(name: string, corpus: readonly Uint8Array[], take: (body: Uint8Array) => unknown): Promise<void> {
  const { inputs, refused } = await fuzz({ name, corpus, take, share: 1_000 })
  if (refused === inputs) throw new Error(`${name}: everything is refused`)
}

/** All pairs of a range, in memory. */
export class Pairs implements RangeReader, RangeWriter {
  readonly boundary = wholeKeySpace
  readonly #pairs: Map<string, Pair>

  constructor(pairs: ReadonlyMap<string, Pair> = new Map()) {
    this.#pairs = new Map(pairs)
  }

  copy(): Pairs {
    return new Pairs(this.#pairs)
  }

  get(key: Key): Uint8Array | undefined {
    return this.#pairs.get(textOf(key))?.[1]
  }

  put(key: Key, value: Uint8Array): void {
    this.#pairs.set(textOf(key), [keyBytes(key), value])
  }

  putLate(key: Key, value: LateValue): void {
    this.put(key, value.encode())
  }

  late(): undefined {}

  delete(key: Key): void {
    this.#pairs.delete(textOf(key))
  }

  afterCommit(): void {}

  readView(): RangeView {
    const close = async (): Promise<void> => {}
    const view: Partial<RangeView> = {
      get: (_space, key) => this.get(key),
      getMany: (keys) => keys.map((key) => this.get(key)),
      scan: (_space, options) => {
        let left = this.#between(options)
        const next = async ({ from, pairs = options.pagePairs }: Step = {}): Promise<readonly Pair[]> => {
          if (from !== undefined) left = left.filter(([key]) => compareKeys(key, from) >= 0)
          const page = left.slice(0, pairs)
          left = left.slice(page.length)
          return page
        }
        return { next, close, [Symbol.asyncDispose]: close }
      },
      close,
      [Symbol.asyncDispose]: close,
    }
    return view as RangeView
  }

  #between({ start, end }: ScanOptions): readonly Pair[] {
    return [...this.#pairs.values()]
      .filter(([key]) => (!start || compareKeys(key, start) >= 0) && (!end || compareKeys(key, end) < 0))
      .toSorted(([a], [b]) => compareKeys(a, b))
  }
}

const textOf = (key: Key): string => Buffer.from(keyBytes(key)).toString('latin1')
