/**
 * Keeps a channel's streams open across the expiry of a JSON Web Token. Before it expires, a health check presents the next
 * one, and the server moves the streams of that connection to it. Reopening them instead could lose live MQTT messages.
 */
import { KvError } from '@base-kv/base'
import type { TokenFunction } from './channel-types.ts'
import { TIMER_MS_MAX } from './metadata.ts'
import { askForToken } from './token-function.ts'

export const RENEWAL_PATH = '/grpc.health.v1.Health/Check'
/** The metadata that makes the health check a renewal. */
export const RENEWAL_METADATA = 'base-kv-renew-token'

const PAUSE_MIN_MS = 200

interface TokenRenewalDeps {
  readonly currentToken: TokenFunction
  hasOpenCalls(): boolean
  present(token: string): Promise<boolean>
}

export class TokenRenewal {
  readonly #deps: TokenRenewalDeps
  /** When the first of the tokens that open calls may rely on expires. */
  #expiresMs = Infinity
  #timer: NodeJS.Timeout | undefined

  constructor(deps: TokenRenewalDeps) {
    this.#deps = deps
  }

  sent(token: string): void {
    const expiresMs = expiryOf(token)
    if (expiresMs < this.#expiresMs) this.#expect(expiresMs)
  }

  stop(): void {
    this.#expect(Infinity)
  }

  /**
   * Calls the token function each time that half of the token's remaining life has passed, because nothing signals when
   * it has a new token.
   */
  #expect(expiresMs: number): void {
    clearTimeout(this.#timer)
    const leftMs = expiresMs - Date.now()
    this.#expiresMs = leftMs > 0 ? expiresMs : Infinity
    if (this.#expiresMs === Infinity) return
    const delayMs = Math.min(Math.max(leftMs / 2, PAUSE_MIN_MS), TIMER_MS_MAX)
    this.#timer = setTimeout(() => void this.#renew(), delayMs).unref()
  }

  async #renew(): Promise<void> {
    const { currentToken, hasOpenCalls, present } = this.#deps
    if (!hasOpenCalls()) return this.stop()
    const token = await askForToken(currentToken)
    const isNewer = !(token instanceof KvError) && expiryOf(token) > this.#expiresMs
    const isRenewed = isNewer && (await present(token))
    this.#expect(isRenewed ? expiryOf(token) : this.#expiresMs)
  }
}

/** Infinity for any other kind of token. The server verifies the claim. */
function expiryOf(token: string): number {
  try {
    const { exp } = JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()) as { exp?: unknown }
    return typeof exp === 'number' ? exp * 1_000 : Infinity
  } catch {
    return Infinity
  }
}
