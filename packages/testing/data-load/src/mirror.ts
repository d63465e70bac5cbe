/** A map rebuilt from a watch, which keeps disconnecting and resuming from the cursor of an arbitrary event. */
import type { WatchEvent } from '@base-kv/client'
import { ACCOUNT, parseAccount } from './bank.ts'
import { EXPIRING } from './expiry.ts'
import { text, type Workload } from './workload.ts'

export class Mirror {
  readonly #load: Workload
  /** The last event of each key. */
  readonly #latest = new Map<string, WatchEvent>()
  #cursor: string | undefined

  constructor(load: Workload) {
    this.#load = load
  }

  /** Follows the watch for a random number of events. */
  async follow(signal: AbortSignal): Promise<void> {
    const { client, random } = this.#load
    if (random.below(20) === 0) {
      this.#cursor = undefined
      this.#latest.clear()
    }
    for await (const event of client.watch({}, { initial: true, cursor: this.#cursor, signal })) {
      if (this.#take(event) && random.below(60) === 0) return
    }
  }

  /** Catches up and compares with a scan. @returns a difference, or null */
  async difference(): Promise<string | null> {
    const { client } = this.#load
    for await (const { events, caughtUp } of client.watch({}, { initial: true, cursor: this.#cursor }).pages()) {
      for (const event of events) this.#take(event)
      if (caughtUp) break
    }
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

  /** @returns whether the event belongs to this load */
  #take(event: WatchEvent): boolean {
    const { check } = this.#load
    const key = text(event.key)
    this.#cursor = event.cursor
    if (!this.owns(key)) return false
    const last = this.#latest.get(key)
    check(event.revision > (last?.revision ?? 0), `the watch repeated or reordered an event of ${key}`)
    check(event.type === 'put' || last?.type === 'put', `the watch deleted ${key}, which it had not delivered`)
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
