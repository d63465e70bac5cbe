/** A local copy of a span that follows a watch, and changes only by whole batches and transactions. */
import { type Boundary, compareKeys, contains, keyAfter, KvError, sameBytes, toKvError } from '@base-kv/base'
import { checkCallOptions, checkFields, toBytes, wrongType } from '../arguments/check-arguments.ts'
import type { Entry } from '../keys/entry.ts'
import type { Bytes } from '../options.ts'
import { intervalOf } from '../keys/scan.ts'
import { warnOfStaleData } from './watch-outage.ts'
import { StatusReporter } from './watch-status.ts'
import {
  OUTAGE,
  type OwnWatchOptions,
  type Watch,
  type WatchBoundary,
  type WatchEvent,
  type WatchOptions,
  type WatchSpan,
} from './watch.ts'

export interface MirrorOptions extends Pick<WatchOptions, 'keepMs' | 'onStatus' | 'signal' | 'timeoutMs'> {
  /** Called after each group of changes has been applied, with one item per key. The first group has the initial keys. */
  readonly onChange?: ((changes: readonly MirrorChange[]) => void) | undefined
}

export interface MirrorChange {
  readonly key: Uint8Array
  /** Undefined if the key was deleted. */
  readonly value: Uint8Array | undefined
  /** Undefined if the key is new. */
  readonly previous: Uint8Array | undefined
}

/**
 * Reads are synchronous, and those without an `await` between them see the same state. They throw `BadRequest` before
 * `ready` and for a key outside the span. After the mirror has failed they throw its error, and after a close or an abort
 * they return its last state. Do not modify the returned bytes.
 */
export interface Mirror extends Iterable<Entry> {
  /** Resolves once the mirror holds every write that was acknowledged before it was opened. */
  readonly ready: Promise<void>
  /** Resolves when the mirror or its client is closed. Rejects if it is aborted, or if it is refused for a minute. */
  readonly ended: Promise<void>
  /** False before `ready`, while the mirror is disconnected or reloading, and after it has ended. */
  readonly connected: boolean
  readonly size: number
  get(key: Bytes): Uint8Array | undefined
  /** The entry has a revision, but no TTL or lease. */
  getEntry(key: Bytes): Entry | undefined
  /** The entries at the time of the call, in key order. */
  [Symbol.iterator](): Iterator<Entry>
  close(): void
  [Symbol.dispose](): void
}

interface Watching {
  watch(span: WatchSpan, options?: WatchOptions): Watch
}

/** An event without its cursor, which would keep the page in memory. */
type Write = Pick<WatchEvent, 'key' | 'value' | 'revision'>

/** After this many bytes of changes without a boundary, the mirror drops them and reloads. */
const UNAPPLIED_BYTES_MAX = 64 * 1024 * 1024

/**
 * Keeps a copy of `span` in memory. It reconnects by itself, and reloads after `HistoryLost`.
 * @throws KvError BadRequest
 */
export function mirror(client: Watching, span: WatchSpan, options: MirrorOptions = {}): Mirror {
  checkCallOptions(options)
  checkFields(options, 'the options object', ['onChange', 'onStatus', 'keepMs', 'timeoutMs', 'signal'])
  for (const name of ['onChange', 'onStatus'] as const) {
    if (options[name] !== undefined && typeof options[name] !== 'function')
      throw wrongType(name, 'a function', options[name], 'pass a callback')
  }
  const { onChange, onStatus, ...call } = options
  return new WatchMirror(span, { onChange, onStatus }, (more) =>
    client.watch(span, { ...call, ...more, initial: true, boundaries: true }),
  )
}

class WatchMirror implements Mirror {
  readonly ready: Promise<void>
  readonly ended: Promise<void>
  readonly #span: Boundary
  readonly #onChange: MirrorOptions['onChange']
  readonly #open: () => Watch
  readonly #status: StatusReporter
  readonly #loaded = Promise.withResolvers<void>()
  #entries: Map<string, Entry> | null = null
  #watch: Watch
  /** The entries are not those of the current watch yet. */
  #isLoading = true
  #isClosed = false
  #failure: KvError | undefined

  constructor(span: WatchSpan, { onChange, onStatus }: MirrorOptions, open: (options: OwnWatchOptions) => Watch) {
    this.#onChange = onChange
    this.#status = new StatusReporter(onStatus)
    this.#open = () =>
      open({
        // Once the mirror is ready, it waits through outages.
        ...(this.#entries && { timeoutMs: Infinity }),
        [OUTAGE]: { isUnobserved: !onStatus, outlastsRefusals: this.#entries ? 'fromStart' : 'onceServed' },
        onStatus: ({ reason }) => {
          if (!reason) return this.#isLoading || this.#status.established()
          // `ready` waits through an outage that begins during the first load, so the application must hear of it.
          return this.#entries ? this.#status.lost(reason) : this.#status.failed(reason)
        },
      })
    this.#watch = this.#open()
    // The watch has checked the span.
    this.#span = intervalOf('key' in span ? { start: span.key, end: keyAfter(toBytes(span.key)) } : span)
    this.ready = this.#loaded.promise
    this.ended = this.#run()
    // Callers need not await either.
    this.ready.catch(() => {})
    this.ended.then(
      () => this.#loaded.reject(new KvError('Cancelled', 'the mirror was closed before it was ready')),
      (thrown: unknown) => this.#loaded.reject(toKvError(thrown)),
    )
  }

  get connected(): boolean {
    return this.#status.isConnected && !this.#isClosed
  }

  get size(): number {
    return this.#current.size
  }

  get(key: Bytes): Uint8Array | undefined {
    return this.getEntry(key)?.value
  }

  getEntry(key: Bytes): Entry | undefined {
    const bytes = toBytes(key)
    if (contains(this.#span, bytes)) return this.#current.get(nameOf(bytes))
    throw new KvError('BadRequest', 'the key is outside the span of the mirror', { hint: 'read it with the client' })
  }

  [Symbol.iterator](): Iterator<Entry> {
    return [...this.#current.values()].sort((a, b) => compareKeys(a.key, b.key)).values()
  }

  close(): void {
    this.#isClosed = true
    this.#watch.close()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  get #current(): Map<string, Entry> {
    if (this.#failure) throw this.#failure
    if (this.#entries) return this.#entries
    throw new KvError('BadRequest', 'the mirror has not loaded its keys', { hint: 'await `ready` first' })
  }

  async #run(): Promise<void> {
    try {
      while (await this.#followUntilGap()) {
        this.#isLoading = true
        this.#watch = this.#open()
      }
    } catch (thrown) {
      const error = toKvError(thrown)
      if (error.code !== 'Cancelled' && this.#entries) this.#fail(error)
      throw error
    } finally {
      this.close()
    }
  }

  /** @returns whether the mirror must reload */
  async #followUntilGap(): Promise<boolean> {
    try {
      await this.#follow()
      return false
    } catch (thrown) {
      const error = toKvError(thrown)
      if (error.code !== 'HistoryLost') throw error
      this.#status.lost(error)
      return !this.#isClosed
    }
  }

  /** An application that only uses `onChange` neither reads nor awaits `ended`, so the process is warned too. */
  #fail(error: KvError): void {
    const { code, message, hint } = error
    this.#failure = new KvError(code, `the mirror has failed: ${message}`, { hint, cause: error })
    this.#status.failed(this.#failure)
    warnOfStaleData(this.#failure.message)
  }

  async #follow(): Promise<void> {
    let buffered: Write[] = []
    let bytes = 0
    for await (const { events, caughtUp, boundary } of this.#watch.pages()) {
      for (const { key, value, revision } of events) {
        buffered.push({ key, value, revision })
        if (caughtUp) bytes += 64 + key.length + (value?.length ?? 0)
      }
      if (boundary) {
        const isPending = pendingIn(boundary)
        this.#apply(buffered.filter((write) => !isPending(write)))
        buffered = buffered.filter(isPending)
        bytes = 0
      } else if (bytes > UNAPPLIED_BYTES_MAX) {
        throw new KvError('HistoryLost', 'the mirror received too many changes without a transaction boundary')
      }
    }
  }

  #apply(writes: readonly Write[]): void {
    const entries = (this.#entries ??= new Map())
    const latest = new Map<string, Write>()
    // A load replaces everything: keys that it does not have were deleted meanwhile.
    if (this.#isLoading) for (const [name, entry] of entries) latest.set(name, { ...entry, value: undefined })
    for (const write of writes) latest.set(nameOf(write.key), write)
    const changes: MirrorChange[] = []
    for (const [name, { key, value, revision }] of latest) {
      const old = entries.get(name)
      if (value ? old?.revision === revision && sameBytes(old.value, value) : !old) continue
      if (value) entries.set(name, { key, value, revision })
      else entries.delete(name)
      changes.push({ key, value, previous: old?.value })
    }
    // Deferred, so that an exception of the callback is not taken for a failure of the watch.
    if (changes.length > 0) queueMicrotask(() => this.#onChange?.(changes))
    if (!this.#isLoading) return
    this.#isLoading = false
    this.#status.established()
    if (!this.#watch.connected) this.#status.lost(new KvError('TryLater', 'a range of the mirror is unavailable'))
    this.#loaded.resolve()
  }
}

const nameOf = (key: Uint8Array): string => Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1')

function pendingIn({ pending }: WatchBoundary): (write: Write) => boolean {
  if (pending.length === 0) return () => false
  const lowest = new Map(pending.map(({ key, revision }) => [nameOf(key), revision]))
  return ({ key, revision }) => revision >= (lowest.get(nameOf(key)) ?? Infinity)
}
