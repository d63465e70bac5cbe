/**
 * Bounds the work of checking passwords. A password that was correct before is recognized without scrypt, so that a storm of
 * reconnects is cheap and a flood of other logins does not delay known clients.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto'
import { Semaphore } from '@base-kv/base'
import { verifyPassword } from './password-hash.ts'

/** Half of the thread pool, which also serves DNS and file reads. */
const RUNNING_MAX = 2
export const WAITING_MAX = 256
const REMEMBERED_MAX = 100_000

export type CheckResult = 'correct' | 'wrong' | 'busy'

export class PasswordChecks {
  readonly #verify: typeof verifyPassword
  readonly #key = randomBytes(32)
  /** A keyed digest of the correct password, by its hash. */
  readonly #remembered = new Map<string, Buffer>()
  readonly #queue = new Semaphore({ limit: RUNNING_MAX })

  constructor(verify = verifyPassword) {
    this.#verify = verify
  }

  /** @param isAbandoned asked before the expensive part, which is then skipped with the result `busy` */
  async check(password: Uint8Array, hash: string, isAbandoned: () => boolean): Promise<CheckResult> {
    const digest = createHmac('sha256', this.#key).update(hash).update(password).digest()
    if (this.#recognizes(hash, digest)) return 'correct'
    if (this.#queue.waiting >= WAITING_MAX) return 'busy'
    return this.#queue.run(async () => {
      if (isAbandoned()) return 'busy'
      if (this.#recognizes(hash, digest)) return 'correct'
      if (!(await this.#verify(password, hash))) return 'wrong'
      if (this.#remembered.size >= REMEMBERED_MAX) this.#remembered.clear()
      this.#remembered.set(hash, digest)
      return 'correct'
    })
  }

  #recognizes(hash: string, digest: Buffer): boolean {
    const known = this.#remembered.get(hash)
    if (known && timingSafeEqual(known, digest)) return true
    // Otherwise the shortcut would confirm or refute guesses at the speed of the network.
    this.#remembered.delete(hash)
    return false
  }
}
