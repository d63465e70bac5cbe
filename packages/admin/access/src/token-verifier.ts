/** Verifies JSON Web Tokens, remembers the results, and reports when a token in use stops being valid. */
import { isDeepStrictEqual } from 'node:util'
import { KvError, Semaphore, toKvError } from '@base-kv/base'
import { checkToken, expiredError, type TrustedIssuer, type VerifiedToken } from './check-token.ts'
import type { Issuer } from './issuers.ts'
import { KeySet, type KeySetDeps } from './key-set.ts'
import { hashToken } from './token-text.ts'

const REMEMBERED_MAX = 10_000
const REFUSAL_KEPT_MS = 2_000
/** The checks share the thread pool with disk operations. */
const RUNNING_MAX = 16
const WAITING_MAX = 4_096

export type TokenVerifierDeps = KeySetDeps

export class TokenVerifier {
  readonly #deps: TokenVerifierDeps
  #issuers: readonly TrustedIssuer[] = []
  /** These three are by `hashToken`. Refusals have a map of their own, so that a flood of them evicts no valid token. */
  readonly #valid = new Map<string, VerifiedToken>()
  readonly #refused = new Map<string, { readonly error: KvError; readonly untilMs: number }>()
  readonly #pending = new Map<string, Promise<VerifiedToken | KvError>>()
  readonly #queue = new Semaphore({ limit: RUNNING_MAX })
  readonly #watches = new Set<{ readonly token: VerifiedToken; end(reason: KvError): void }>()
  #cancelSweep: (() => void) | undefined

  constructor(deps: TokenVerifierDeps) {
    this.#deps = deps
  }

  /** Tokens of an issuer whose settings have changed must be verified again. */
  setIssuers(issuers: readonly Issuer[]): void {
    const before = this.#issuers
    this.#issuers = issuers.map((issuer) => {
      const unchanged = before.find((old) => isDeepStrictEqual(old.issuer, issuer))
      const sameKeys = before.find((old) => isDeepStrictEqual(old.issuer.keys, issuer.keys))
      return unchanged ?? { issuer, keySet: sameKeys?.keySet ?? new KeySet(issuer.keys, this.#deps) }
    })
    for (const { keySet } of before) if (!this.#issuers.some((now) => now.keySet === keySet)) keySet.stop()
    this.#refused.clear()
  }

  /** Reads the keys of every issuer now, instead of at its next poll. */
  reloadKeys(): void {
    for (const { keySet } of this.#issuers) void keySet.refresh()
  }

  /** The issuers whose keys could not be loaded at the last attempt, or that have no usable key. */
  failures(): {
    readonly name: string
    readonly reason: string
    readonly hasKeys: boolean
    readonly outlastsRestart?: boolean
  }[] {
    return this.#issuers.flatMap(({ issuer: { name }, keySet: { problem, keys, outlastsRestart } }) =>
      problem ? { name, reason: problem, hasKeys: keys.size > 0, outlastsRestart } : [],
    )
  }

  /** Whether there are issuers, and the text has the form of a JSON Web Token. */
  handles(token: string): boolean {
    return this.#issuers.length > 0 && /^[\w=-]+\.[\w=-]*\.[\w=-]*$/.test(token)
  }

  /** The result of a recent `verify`, if that still holds. */
  recall(token: string): VerifiedToken | KvError | undefined {
    const hash = hashToken(token)
    const valid = this.#valid.get(hash)
    if (valid && !this.problemOf(valid)) return valid
    const refused = this.#refused.get(hash)
    return refused && this.#deps.clock.monotonicMs() < refused.untilMs ? refused.error : undefined
  }

  /** Never rejects. */
  async verify(token: string): Promise<VerifiedToken | KvError> {
    const known = this.recall(token)
    if (known) return known
    const hash = hashToken(token)
    const pending = this.#pending.get(hash) ?? this.#check(token, hash).finally(() => this.#pending.delete(hash))
    this.#pending.set(hash, pending)
    return pending
  }

  /** Why a token that was valid can no longer be relied on. */
  problemOf({ issuer, keySet, key, expiresMs, name }: VerifiedToken): KvError | undefined {
    if (this.#deps.clock.wallMs() >= expiresMs) return expiredError(expiresMs, name)
    if (keySet.keys.has(key) && this.#issuers.some((now) => now.issuer === issuer)) return undefined
    return new KvError('TryLater', "the keys or settings of the token's issuer have changed", { hint: 'try again' })
  }

  /**
   * Calls `end` once, within a second after the token has a problem.
   * @returns stops watching
   */
  watch(token: VerifiedToken, end: (reason: KvError) => void): () => void {
    const watch = { token, end }
    this.#watches.add(watch)
    this.#scheduleSweep()
    return () => void this.#watches.delete(watch)
  }

  stop(): void {
    for (const { keySet } of this.#issuers) keySet.stop()
    this.#watches.clear()
    this.#cancelSweep?.()
  }

  async #check(token: string, hash: string): Promise<VerifiedToken | KvError> {
    const { clock } = this.#deps
    this.#valid.delete(hash)
    try {
      const verified = await checkToken(token, {
        issuers: this.#issuers,
        nowMs: () => clock.wallMs(),
        inTurn: (check) => this.#inTurn(check),
      })
      const problem = this.problemOf(verified)
      if (problem) throw problem
      remember(this.#valid, hash, verified)
      return verified
    } catch (thrown) {
      const error = toKvError(thrown)
      remember(this.#refused, hash, { error, untilMs: clock.monotonicMs() + REFUSAL_KEPT_MS })
      return error
    }
  }

  async #inTurn<T>(check: () => Promise<T>): Promise<T> {
    if (this.#queue.waiting >= WAITING_MAX) throw new KvError('TryLater', 'too many tokens are waiting to be verified')
    return this.#queue.run(check)
  }

  /** Tokens expire at whole seconds. One poll also notices removed keys and a step of the clock. */
  #scheduleSweep(): void {
    const { clock, timers } = this.#deps
    this.#cancelSweep ??= timers.after(1_001 - (clock.wallMs() % 1_000), () => {
      this.#cancelSweep = undefined
      for (const watch of this.#watches) {
        const problem = this.problemOf(watch.token)
        if (problem && this.#watches.delete(watch)) watch.end(problem)
      }
      if (this.#watches.size > 0) this.#scheduleSweep()
    })
  }
}

/** Evicts the oldest entry. */
function remember<T>(results: Map<string, T>, hash: string, result: T): void {
  results.delete(hash)
  if (results.size >= REMEMBERED_MAX) results.delete(results.keys().next().value as string)
  results.set(hash, result)
}
