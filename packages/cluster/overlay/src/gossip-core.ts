/**
 * Combines SWIM with the replicated maps, without I/O; overlay.ts and the simulator drive it. CRDT messages travel in
 * datagrams if they fit, and otherwise over the reliable channel.
 *
 * Entries are accepted only from members. Each node drops a departed owner's entries by itself: immediately if it left,
 * and after a delay if it is dead, since it may only be slow. This needs no writes, and anti-entropy restores the
 * entries if the owner returns.
 */
import type { HostId, Random } from '@base-kv/base'
import { type Change, defaultReplicatorOptions, Replicator } from '@base-kv/crdt'
import type { HybridClock } from '@base-kv/hlc'
import { type Member, type MemberEvent, Swim, type SwimOptions, type SwimOutput, USER_BYTES_MAX } from '@base-kv/swim'

const DEAD_KEPT_MS = 60_000

export interface GossipCoreOptions extends SwimOptions {
  /** How long the entries of a dead owner are retained. */
  readonly deadKeptMs?: number
}

export interface CoreOutput extends Omit<SwimOutput, 'events'> {
  /** CRDT messages to send over the reliable channel. Anti-entropy repairs any loss. */
  readonly bulks: { readonly to: HostId; readonly address: string; readonly bytes: Uint8Array }[]
  readonly events: Exclude<MemberEvent, { readonly kind: 'user' }>[]
  readonly changes: Change[]
}

export class GossipCore {
  readonly swim: Swim
  readonly replicator: Replicator
  readonly #deadKeptMs: number
  // When a member was found dead, in the time of `tick`.
  readonly #deadSinceMs = new Map<HostId, number>()
  #nowMs = 0
  #peersChanged = false
  #output = emptyOutput()

  constructor(options: GossipCoreOptions, deps: { readonly clock: HybridClock; readonly random: Random }) {
    this.#deadKeptMs = options.deadKeptMs ?? DEAD_KEPT_MS
    this.swim = new Swim(options, deps)
    this.replicator = new Replicator(
      { ...defaultReplicatorOptions, host: options.host },
      { ...deps, accepts: (owner) => this.#accepts(owner) },
    )
  }

  tick(nowMs: number): void {
    this.#nowMs = nowMs
    this.swim.tick(nowMs)
    this.replicator.tick(nowMs)
    for (const [host, sinceMs] of this.#deadSinceMs) {
      if (nowMs - sinceMs < this.#deadKeptMs) break
      this.#deadSinceMs.delete(host)
      this.replicator.drop(host)
    }
    this.#drain()
  }

  /** Time until the next `tick` is needed, unless input arrives. */
  restMs(nowMs: number): number {
    return Math.min(this.swim.restMs(nowMs), this.replicator.restMs(nowMs))
  }

  /** Handles a datagram. The bytes are untrusted. */
  receive(bytes: Uint8Array, nowMs: number): void {
    this.swim.receive(bytes, nowMs)
    this.#drain()
  }

  /** Handles a CRDT message from the reliable channel. The bytes are untrusted. */
  bulkReceived(from: HostId, bytes: Uint8Array): void {
    const state = this.swim.member(from)?.state
    if (state === 'alive' || state === 'suspect') this.replicator.receive(from, bytes)
    this.#drain()
  }

  /** Returns the accumulated output, including that of direct calls to `swim` or `replicator`. */
  take(): CoreOutput {
    this.#drain()
    const output = this.#output
    this.#output = emptyOutput()
    return output
  }

  #accepts(owner: HostId): boolean {
    const member = this.swim.member(owner)
    if (!member || member.state === 'left') return false
    return member.state !== 'dead' || this.#deadSinceMs.has(owner)
  }

  /** Feeds each state machine's output to the other until neither has any. */
  #drain(): void {
    for (;;) {
      const { packets, probes, syncs, events } = this.swim.take()
      this.#output.packets.push(...packets)
      this.#output.probes.push(...probes)
      this.#output.syncs.push(...syncs)
      for (const event of events) this.#onEvent(event)
      if (this.#peersChanged) this.#setPeers()
      const { messages, changes } = this.replicator.take()
      this.#output.changes.push(...changes)
      for (const { to, bytes } of messages) this.#send(to, bytes)
      if (events.length === 0 && messages.length === 0) return
    }
  }

  #onEvent(event: MemberEvent): void {
    if (event.kind === 'user') {
      const state = this.swim.member(event.from)?.state
      if (state === 'alive' || state === 'suspect') this.replicator.receive(event.from, event.bytes)
      return
    }
    this.#output.events.push(event)
    if (event.kind !== 'member') return
    this.#peersChanged = true
    const { host, state } = event.member
    if (state === 'dead') this.#deadSinceMs.set(host, this.#nowMs)
    else this.#deadSinceMs.delete(host)
    if (state === 'left') this.replicator.drop(host)
  }

  #setPeers(): void {
    this.#peersChanged = false
    const self = this.swim.self.host
    const isPeer = ({ host, state }: Member) => host !== self && (state === 'alive' || state === 'suspect')
    this.replicator.setPeers(
      this.swim
        .members()
        .filter(isPeer)
        .map(({ host }) => host),
    )
  }

  #send(to: HostId, bytes: Uint8Array): void {
    if (bytes.length <= USER_BYTES_MAX) return this.swim.send(to, bytes)
    const address = this.swim.member(to)?.address
    if (address !== undefined) this.#output.bulks.push({ to, address, bytes })
  }
}

const emptyOutput = (): CoreOutput => ({ packets: [], probes: [], syncs: [], bulks: [], events: [], changes: [] })
