/**
 * The current public keys of one issuer. It keeps them while their source fails; the remote key set of `jose` does not,
 * once they are ten minutes old.
 */
import { type Clock, type Log, sleep, type Timers } from '@base-kv/base'
import type { JWK, JWTVerifyGetKey } from 'jose'
import type { KeySource } from './issuers.ts'
import { failureOf, hasNoContent, NO_KEYS, parseKeys, readKeys } from './public-keys.ts'

const FILE_POLL_MS = 2_000
const URL_POLL_MS = 5 * 60_000
const RETRY_MS = 5_000
/** Tokens with unknown keys cause at most one request in this time. */
const LOAD_PAUSE_MS = 1_000

/** Keeps what JWKS servers have sent, so that a restart during their outage locks nobody out. */
export interface SavedKeys {
  read(url: string): Promise<string | undefined>
  write(url: string, text: string): Promise<void>
}

export interface KeySetDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly log: Log
  /** Where the relative path of a key file starts. */
  readonly directory: string
  readonly savedKeys?: SavedKeys | undefined
}

export interface PublicKey {
  /** The `kid`, if the key has one. */
  readonly id: unknown
  /** Throws unless the key suits the token's algorithm. */
  readonly select: JWTVerifyGetKey
}

export class KeySet {
  /** By the JSON of the key. */
  keys: ReadonlyMap<string, PublicKey> = new Map()
  /** Why the last attempt to load the keys failed. */
  failure: string | undefined
  /** Resolves once the keys from before a restart are in use. */
  readonly restored: Promise<void>
  readonly #source: KeySource
  readonly #deps: KeySetDeps
  #text: string | undefined
  /** What `savedKeys` holds or is writing. */
  #savedText: string | undefined
  #nextLoad: Promise<void> | undefined
  #loadedMs = Number.NEGATIVE_INFINITY
  #cancelPoll = (): void => {}
  #isStopped = false

  constructor(source: KeySource, deps: KeySetDeps) {
    this.#source = source
    this.#deps = deps
    this.restored = this.#restore()
    void this.reload()
  }

  /** Whether a restart keeps the keys while their source fails. Only downloaded keys are saved. */
  get outlastsRestart(): boolean {
    return this.keys.size > 0 && 'url' in this.#source
  }

  /** Why the keys are outdated, or why there are none. Undefined while the first load is in progress. */
  get problem(): string | undefined {
    return this.failure ?? (this.#text !== undefined && this.keys.size === 0 ? `it ${NO_KEYS}` : undefined)
  }

  /** Concurrent callers share one attempt. It never rejects. */
  reload(): Promise<void> {
    return (this.#nextLoad ??= this.#load().finally(() => (this.#nextLoad = undefined)))
  }

  /** As `reload`, but does not share a running attempt, which may have read the previous keys. */
  async refresh(): Promise<void> {
    await this.#nextLoad
    await this.reload()
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelPoll()
  }

  async #restore(): Promise<void> {
    try {
      const text = 'url' in this.#source ? await this.#deps.savedKeys?.read(this.#source.url) : undefined
      if (text !== undefined) await this.#use(text)
      this.#savedText = text
    } catch (thrown) {
      this.#deps.log.warn('cannot read the saved keys of a token issuer', { error: failureOf(thrown) })
    }
  }

  async #load(): Promise<void> {
    const source = this.#source
    const { clock, timers, log, directory } = this.#deps
    await this.restored
    const pauseMs = this.#loadedMs + LOAD_PAUSE_MS - clock.monotonicMs()
    if (pauseMs > 0) await sleep(timers, pauseMs)
    if (this.#isStopped) return
    try {
      let text = await readKeys(source, directory)
      if (hasNoContent(text) && this.keys.size > 0) {
        // A file is also empty for a moment while it is rewritten, which must not disconnect every client.
        await sleep(timers, LOAD_PAUSE_MS)
        text = await readKeys(source, directory)
      }
      const isNew = text !== this.#text
      if (isNew) await this.#use(text)
      if (isNew || this.failure) log.info('loaded the keys of a token issuer', { ...source, keys: this.keys.size })
      if (isNew && this.keys.size === 0) log.warn(`a token issuer ${NO_KEYS}`, { ...source })
      if ('url' in source && text !== this.#savedText) this.#save(source.url, text)
      this.failure = undefined
    } catch (thrown) {
      const error = failureOf(thrown)
      if (error !== this.failure)
        log.warn('cannot load the keys of a token issuer', { ...source, error, knownKeys: this.keys.size })
      this.failure = error
    }
    this.#loadedMs = clock.monotonicMs()
    this.#cancelPoll()
    const pollMs = 'file' in source ? FILE_POLL_MS : this.failure ? RETRY_MS : URL_POLL_MS
    if (!this.#isStopped) this.#cancelPoll = timers.after(pollMs, () => void this.reload())
  }

  async #use(text: string): Promise<void> {
    const { createLocalJWKSet } = await import('jose')
    const entries = parseKeys(text).map(({ kid: id, ...jwk }): [string, PublicKey] => {
      const choose = createLocalJWKSet({ keys: [jwk as JWK] })
      return [JSON.stringify([id, jwk]), { id, select: ({ alg }) => choose({ alg }) }]
    })
    this.keys = new Map(entries)
    this.#text = text
  }

  #save(url: string, text: string): void {
    this.#savedText = text
    this.#deps.savedKeys?.write(url, text).catch((thrown: unknown) => {
      // The next load tries again. Otherwise a restart could bring back a withdrawn key.
      this.#savedText = undefined
      this.#deps.log.warn('cannot save the keys of a token issuer', { url, error: failureOf(thrown) })
    })
  }
}
