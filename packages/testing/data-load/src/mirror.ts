/** A map rebuilt from a watch, which either stays open or keeps resuming from the cursor of an arbitrary event. */
import { toKvError } from '@base-kv/base'
import type { WatchEvent } from '@base-kv/client/internal'
import { ACCOUNT, parseAccount } from './bank.ts'
import { EXPIRING } from './expiry.ts'
import { text, type Workload } from './workload.ts'

export class Mirror {
  readonly #load: Workload
  /** The last event of each key. */
  readonly #latest = new Map<string, WatchEvent>()
  #cursor: string | undefined
  /** Until then, an existing key can be deleted before it is delivered. */
  #hasInitialKeys = false

  constructor(load: Workload) {
    this.#load = load
  }

  /** Follows the watch for a random number of events. */
  async follow(signal: AbortSignal): Promise<void> {
    const { random } = this.#load
    if (random.below(20) === 0) this.#clear()
    await this.#fromHistory(() => this.#watch(signal, () => random.below(60) === 0))
  }

  /** Follows the watch until `signal` aborts. */
  stay(signal: AbortSignal): Promise<void> {
    return this.#fromHistory(() => this.#watch(signal, () => false))
  }

  /** Opens the watch again and reads its backlog. */
  catchUp(): Promise<void> {
    return this.#fromHistory(() => this.#readBacklog())
  }

  /** Starts again from the existing keys whenever `read` loses its history, if the load allows that. */
  async #fromHistory(read: () => Promise<void>): Promise<void> {
    for (; ; this.#clear()) {
      try {
        return await read()
      } catch (thrown) {
        if (!this.#load.mayLoseHistory || toKvError(thrown).code !== 'HistoryLost') throw thrown
      }
    }
  }

  #clear(): void {
    this.#cursor = undefined
    this.#hasInitialKeys = false
    this.#latest.clear()
  }

  async #readBacklog(): Promise<void> {
    const { client } = this.#load
    for await (const { events, caughtUp } of client
      .watch({}, { initial: true, cursor: this.#cursor, onStatus() {} })
      .pages()) {
      for (const event of events) this.#take(event)
      if (caughtUp) break
    }
  }

  /**
   * Compares with a scan.
   * @returns a difference, or null
   */
  async difference(): Promise<string | null> {
    const { client } = this.#load
    const rest = new Map([...this.#latest].filter(([, { type }]) => type === 'put'))
    for await (const { key: bytes, value, revision } of client.scan({ metadata: true })) {
      const key = text(bytes)
      if (!this.owns(key)) continue
      if (key.includes(EXPIRING)) return `${key} has not expired`
      const event = rest.get(key)
      if (event?.revision !== revision || text(event?.value) !== text(value))
        return `the watch missed a write of ${key}`
      rest.delete(key)
    }
    return rest.size > 0 ? `the watch missed the deletion of ${[...rest.keys()].join(', ')}` : null
  }

  owns(key: string): boolean {
    return key.startsWith(this.#load.key('', key.charAt(0)))
  }

  async #watch(signal: AbortSignal, isDone: () => boolean): Promise<void> {
    for await (const page of this.#load.client
      .watch({}, { initial: true, cursor: this.#cursor, signal, onStatus() {} })
      .pages()) {
      for (const event of page.events) if (this.#take(event) && isDone()) return
      this.#hasInitialKeys ||= page.caughtUp
    }
  }

  /** @returns whether the event belongs to this load */
  #take(event: WatchEvent): boolean {
    const { check } = this.#load
    const key = text(event.key)
    this.#cursor = event.cursor
    if (!this.owns(key)) return false
    const last = this.#latest.get(key)
    check(event.revision > (last?.revision ?? 0), `the watch repeated or reordered an event of ${key}`)
    const mayExist = last ? last.type === 'put' : !this.#hasInitialKeys
    check(event.type === 'put' || mayExist, `the watch deleted ${key}, which it had not delivered`)
    if (last && key.endsWith(ACCOUNT)) {
      check(
        parseAccount(event.value).updates === parseAccount(last.value).updates + 1,
        `the watch skipped an event of ${key}`,
      )
    }
    this.#latest.set(key, event)
    return true
  }
}
