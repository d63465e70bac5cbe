/** Logs membership changes and rejections by peers. */
import type { Log } from '@base-kv/base'
import type { Member } from '@base-kv/swim'

const REFUSALS_MAX = 1_000

export class MemberLog {
  readonly #log: Log
  // Reasons by address.
  readonly #refusals = new Map<string, string>()

  constructor(log: Log) {
    this.#log = log
  }

  changed(member: Member, before: Member | undefined): void {
    if (member.state === before?.state) return
    const { host, address, state } = member
    if (state === 'dead' || state === 'suspect') this.#log.warn(`a member is ${state}`, { host, address })
    else {
      const what = state === 'left' ? 'a member left' : before ? 'a member rejoined' : 'a member joined'
      this.#log.info(what, { host, address })
    }
  }

  /** Logs once per address and reason, since the peer is retried indefinitely. */
  refused(address: string, reason: string): void {
    if (this.#refusals.get(address) === reason) return
    if (this.#refusals.size > REFUSALS_MAX) this.#refusals.clear()
    this.#refusals.set(address, reason)
    this.#log.error('a peer rejected this node', { address, reason })
  }
}
