/**
 * Probes in flight. If a direct ping times out, it is repeated through helpers (ping-req) and over the reliable channel
 * in parallel. The target is suspected only if all of these fail, so a single lost packet has no effect.
 */
import type { HostId, Random } from '@base-kv/base'
import type { SwimCounts } from './counts.ts'
import type { LocalHealth } from './local-health.ts'
import type { Member } from './member.ts'
import type { SwimTiming } from './options.ts'
import { sample } from './probe-order.ts'
import type { Body } from './wire.ts'

/** Maximum concurrent ping-reqs served for other members. Further ones are dropped; the requester has other helpers. */
const RELAYS_MAX = 256

/** After this many probes in a row that only the reliable channel answered, packet loss no longer explains it. */
const FALLBACKS_UNTIL_BLOCKED = 6

export interface ProbingDeps {
  readonly random: Random
  readonly health: LocalHealth
  readonly counts: SwimCounts
  nowMs(): number
  live(): Member[]
  send(to: string, body: Body): void
  probeReliably(seq: number, address: string, timeoutMs: number): void
  failed(host: HostId): void
  /** Whether `address` is the member's advertised address. */
  isAt(host: HostId, address: string): boolean
  /** Called when another process has the member's address. */
  gone(host: HostId): void
}

interface Probe {
  readonly target: Member
  readonly repeatMs: number
  readonly deadlineMs: number
  readonly helpers: Set<HostId>
  // Whether the indirect and reliable probes have been sent.
  repeated: boolean
  nacks: number
  /** The ping-reqs' own sequence number, so that a late reply to the direct ping is not taken for a helper's result. */
  helpersSeq: number | null
  // The target is already dead, so a timeout has no effect.
  readonly redial: boolean
}

interface Relay {
  readonly seq: number
  readonly requester: string
  readonly target: HostId
  readonly address: string
  readonly deadlineMs: number
}

export class Probing {
  readonly #timing: SwimTiming
  readonly #deps: ProbingDeps
  readonly #probes = new Map<number, Probe>()
  /** Maps `helpersSeq` to the probe's sequence number. */
  readonly #seqByHelpersSeq = new Map<number, number>()
  readonly #relays = new Map<number, Relay>()
  /** By member: the probes since its last ack that only the reliable channel answered. */
  readonly #fallbacks = new Map<HostId, number>()
  #seq: number

  constructor(timing: SwimTiming, deps: ProbingDeps) {
    this.#timing = timing
    this.#deps = deps
    this.#seq = deps.random.below(0x1_0000_0000)
  }

  start(target: Member, redial = false): void {
    const { counts, health, send } = this.#deps
    const seq = this.#nextSeq()
    const multiplier = health.multiplier
    const repeatMs = this.#deps.nowMs() + this.#timing.probeTimeoutMs * multiplier
    this.#probes.set(seq, {
      target,
      repeatMs,
      deadlineMs: repeatMs + this.#timing.fallbackTimeoutMs * multiplier,
      helpers: new Set(),
      repeated: false,
      nacks: 0,
      helpersSeq: null,
      redial,
    })
    if (!redial) counts.probes++
    send(target.address, { kind: 'ping', seq, target: target.host })
  }

  tick(): void {
    const now = this.#deps.nowMs()
    for (const [seq, probe] of this.#probes) {
      if (now >= probe.deadlineMs) this.#fail(seq, probe)
      else if (!probe.redial && !probe.repeated && now >= probe.repeatMs) this.#probeIndirectly(seq, probe)
    }
    for (const [seq, relay] of this.#relays) {
      if (now < relay.deadlineMs) continue
      this.#relays.delete(seq)
      this.#deps.send(relay.requester, { kind: 'nack', seq: relay.seq })
    }
  }

  /** The next deadline for `tick`. */
  get dueMs(): number {
    let dueMs = Number.POSITIVE_INFINITY
    for (const { redial, repeated, repeatMs, deadlineMs } of this.#probes.values()) {
      dueMs = Math.min(dueMs, redial || repeated ? deadlineMs : repeatMs)
    }
    for (const { deadlineMs } of this.#relays.values()) dueMs = Math.min(dueMs, deadlineMs)
    return dueMs
  }

  /** Handles a ping-req. */
  relay(requester: string, seq: number, target: { readonly host: HostId; readonly address: string }): void {
    if (this.#relays.size >= RELAYS_MAX) return
    const own = this.#nextSeq()
    // Wait half the requester's timeout, so that even a nack reaches it in time.
    const deadlineMs = this.#deps.nowMs() + this.#timing.fallbackTimeoutMs / 2
    this.#relays.set(own, { seq, requester, target: target.host, address: target.address, deadlineMs })
    this.#deps.send(target.address, { kind: 'ping', seq: own, target: target.host })
  }

  acked(seq: number, from: HostId): void {
    this.#fallbacks.delete(from)
    const relay = this.#relays.get(seq)
    if (relay?.target === from) {
      this.#relays.delete(seq)
      this.#deps.send(relay.requester, { kind: 'ack', seq: relay.seq })
      return
    }
    const probe = this.#probeOf(seq)
    if (!probe || (probe.target.host !== from && !probe.helpers.has(from))) return
    this.#end(seq, probe)
    this.#deps.health.change(-1)
  }

  nacked(seq: number, from: HostId): void {
    const probe = this.#probeOf(seq)
    if (probe?.helpers.has(from)) probe.nacks++
  }

  /**
   * Handles a reply that `target` is not at the probed address. It counts only if the sender advertises that address
   * itself, because stale DNS can route a probe to an unrelated member and `left` is final.
   */
  answeredByOther(seq: number, from: HostId, target: HostId): void {
    const { isAt } = this.#deps
    const relay = this.#relays.get(seq)
    if (relay?.target === target && isAt(from, relay.address)) {
      this.#relays.delete(seq)
      this.#deps.send(relay.requester, { kind: 'gone', seq: relay.seq, target })
      return
    }
    const probe = this.#probeOf(seq)
    if (probe?.target.host !== target || from === target) return
    // A helper has checked the responder's address before relaying the reply.
    const isVerified = this.#seqByHelpersSeq.has(seq) ? probe.helpers.has(from) : isAt(from, probe.target.address)
    if (isVerified) this.#goneFrom(seq, probe)
  }

  /** @param host the host that responded over the reliable channel, or null */
  probed(seq: number, host: HostId | null): void {
    const probe = this.#probes.get(seq)
    if (!probe || host === null) return
    if (host !== probe.target.host) {
      if (this.#deps.isAt(host, probe.target.address)) this.#goneFrom(seq, probe)
      return
    }
    this.#deps.counts.fallbackOnly++
    this.#fallbacks.set(host, (this.#fallbacks.get(host) ?? 0) + 1)
    this.#end(seq, probe)
  }

  /** The live members that answer over the reliable channel, but never with a datagram. */
  withoutDatagrams(): Member[] {
    if (this.#fallbacks.size === 0) return []
    const live = this.#deps.live()
    for (const host of this.#fallbacks.keys()) if (!live.some((one) => one.host === host)) this.#fallbacks.delete(host)
    return live.filter(({ host }) => (this.#fallbacks.get(host) ?? 0) >= FALLBACKS_UNTIL_BLOCKED)
  }

  /** Abandons all probes after a process pause, since their acks may be waiting unread. */
  forgetAll(): void {
    this.#probes.clear()
    this.#seqByHelpersSeq.clear()
    this.#relays.clear()
  }

  #probeIndirectly(seq: number, probe: Probe): void {
    probe.repeated = true
    const { target } = probe
    const helpersSeq = (probe.helpersSeq = this.#nextSeq())
    this.#seqByHelpersSeq.set(helpersSeq, seq)
    const others = this.#deps.live().filter(({ host, state }) => host !== target.host && state === 'alive')
    for (const helper of sample(others, this.#timing.indirectProbes, this.#deps.random)) {
      probe.helpers.add(helper.host)
      this.#deps.send(helper.address, {
        kind: 'pingReq',
        seq: helpersSeq,
        target: target.host,
        address: target.address,
      })
    }
    this.#deps.probeReliably(seq, target.address, probe.deadlineMs - probe.repeatMs)
  }

  #goneFrom(seq: number, probe: Probe): void {
    this.#end(seq, probe)
    this.#deps.gone(probe.target.host)
  }

  /** @param seq the probe's sequence number or its `helpersSeq` */
  #probeOf(seq: number): Probe | undefined {
    return this.#probes.get(this.#seqByHelpersSeq.get(seq) ?? seq)
  }

  #end(seq: number, { helpersSeq }: Probe): void {
    this.#probes.delete(this.#seqByHelpersSeq.get(seq) ?? seq)
    if (helpersSeq !== null) this.#seqByHelpersSeq.delete(helpersSeq)
  }

  #fail(seq: number, probe: Probe): void {
    this.#end(seq, probe)
    if (probe.redial) return
    const { counts, failed, health } = this.#deps
    counts.probesFailed++
    // Missing nacks suggest that this node is the one at fault. A target that is already suspect is expected to fail,
    // even in a probe that began earlier, so it does not affect local health.
    const wasAlive = this.#deps.live().some(({ host, state }) => host === probe.target.host && state === 'alive')
    if (wasAlive) health.change(probe.helpers.size > 0 ? probe.helpers.size - probe.nacks : 1)
    failed(probe.target.host)
  }

  #nextSeq(): number {
    this.#seq = (this.#seq + 1) >>> 0
    return this.#seq
  }
}
