/**
 * Replicates the CRDT maps. Changes are pushed to a few random peers, which relay them. Periodic anti-entropy compares
 * a hash with one peer and exchanges differences. A receiver that detects a gap requests the missing data immediately.
 *
 * The replicator does no I/O or failure detection. The caller supplies valid owners (`accepts`) and live peers
 * (`setPeers`), and drops the entries of departed owners.
 */
import { type HostId, type Random, sameBytes } from '@base-kv/base'
import { type HybridClock, hlcFromBigint, hlcToBigint } from '@base-kv/hlc'
import { DigestHash } from './digest-hash.ts'
import type { Part } from './owned-map.ts'
import { OwnedMaps } from './owned-maps.ts'
import { type Register, Registers } from './registers.ts'
import {
  decodeMessage,
  encodeMessage,
  entrySize,
  MESSAGE_BYTES_MAX,
  type Message,
  OWNER_BYTES_MAX,
  OWNERS_MAX,
  registerSize,
} from './wire.ts'

export interface ReplicatorOptions {
  readonly host: HostId
  /** Interval at which changes are batched and pushed. */
  readonly pushIntervalMs: number
  readonly pushFanout: number
  /** Size limit of a push. Receivers request any remainder. */
  readonly pushBytesMax: number
  readonly checkIntervalMs: number
}

export const defaultReplicatorOptions = {
  pushIntervalMs: 100,
  pushFanout: 3,
  pushBytesMax: 32 * 1024,
  checkIntervalMs: 10_000,
} as const

export interface ReplicatorCounts {
  malformed: number
  /** Updates with far-future timestamps, by owner. */
  readonly tooFarAhead: Map<HostId, number>
  /** Updates attributed to this host that it never wrote. */
  bogus: number
  /** Pushes rejected because an earlier update was missing. */
  gaps: number
  /** Owners or registers beyond the bounds. */
  full: number
}

export type Change =
  /** A key of an owner was written or deleted (value null). */
  | { readonly kind: 'entry'; readonly owner: HostId; readonly key: string; readonly value: Uint8Array | null }
  | { readonly kind: 'register'; readonly key: string; readonly value: Uint8Array }

export interface ReplicatorOutput {
  readonly messages: { readonly to: HostId; readonly bytes: Uint8Array }[]
  readonly changes: Change[]
}

/** Maximum number of owners tracked in `tooFarAhead`. */
const SKEWED_OWNERS_MAX = 64
const NEW_PEERS_SYNCED_MAX = 3
/** Estimated overhead per entry, including tombstones. */
const ENTRY_OVERHEAD = 64

interface Hot {
  // The version before the first change that is still pushed.
  readonly after: bigint
  rounds: number
  /** Peers known to have these changes already. */
  readonly known: Set<HostId>
}

export class Replicator {
  readonly counts: ReplicatorCounts = { malformed: 0, tooFarAhead: new Map(), bogus: 0, gaps: 0, full: 0 }
  readonly #options: ReplicatorOptions
  readonly #clock: HybridClock
  readonly #random: Random
  readonly #accepts: (owner: HostId) => boolean
  readonly #maps = new OwnedMaps()
  readonly #registers = new Registers()
  // Recent changes that are still being pushed, by owner.
  readonly #hot = new Map<HostId, Hot>()
  readonly #hotRegisters = new Map<string, number>()
  // Total size of this host's entries.
  #ownBytes = 0
  #peers: readonly HostId[] = []
  #output: ReplicatorOutput = { messages: [], changes: [] }
  #pushAtMs = 0
  #checkAtMs = 0

  constructor(
    options: ReplicatorOptions,
    deps: {
      readonly clock: HybridClock
      readonly random: Random
      /** Returns false for an owner known to have departed. */
      accepts(owner: HostId): boolean
    },
  ) {
    this.#options = options
    this.#clock = deps.clock
    this.#random = deps.random
    this.#accepts = (owner) => deps.accepts(owner)
  }

  // ---- local writes ----------------------------------------------------------------------------------------------------

  /**
   * Writes one of this host's entries; null deletes it. An unchanged value is a no-op.
   * @returns false if the owner's
   * quota would be exceeded
   */
  write(key: string, value: Uint8Array | null): boolean {
    const own = this.#maps.of(this.#options.host)
    const known = own.get(key)
    if (value === null ? known === undefined : known !== undefined && sameBytes(known, value)) return true
    const grows = (value?.length ?? 0) - (known?.length ?? 0) + (known ? 0 : key.length + ENTRY_OVERHEAD)
    if (value !== null && this.#ownBytes + grows > OWNER_BYTES_MAX) {
      this.counts.full++
      return false
    }
    this.#ownBytes += value === null ? -(known?.length ?? 0) - key.length - ENTRY_OVERHEAD : grows
    const after = own.version
    own.write(key, { stamp: hlcToBigint(this.#clock.now()), value })
    this.#output.changes.push({ kind: 'entry', owner: this.#options.host, key, value })
    this.#schedulePush(this.#options.host, after, this.#options.host)
    return true
  }

  /**
   * Writes a register; an empty value clears it.
   * @returns the register, or false if there are too many keys
   */
  writeRegister(key: string, value: Uint8Array): Register | false {
    const edit = (this.#registers.get(key)?.edit ?? 0) + 1
    const register = { edit, stamp: hlcToBigint(this.#clock.now()), host: this.#options.host, value }
    return this.#joinRegister(key, register) ? register : false
  }

  /** Restores a persisted register. Call it before the first write. */
  loadRegister(key: string, register: Register): void {
    this.#joinRegister(key, register)
  }

  // ---- reading -----------------------------------------------------------------------------------------------------------

  get maps(): OwnedMaps {
    return this.#maps
  }

  get registers(): Registers {
    return this.#registers
  }

  /** Encodes all registers for immediate delivery. */
  registersMessage(): Uint8Array {
    return encodeMessage(this.#delta([], [...this.#registers.entries], MESSAGE_BYTES_MAX))
  }

  // ---- inputs ------------------------------------------------------------------------------------------------------------

  /** Sets the live peers, excluding this host, and starts anti-entropy with new ones. */
  setPeers(peers: readonly HostId[]): void {
    const before = new Set(this.#peers)
    this.#peers = peers
    const added = peers.filter((peer) => !before.has(peer))
    // Contact only a sample. Pushes and periodic anti-entropy cover the rest.
    for (const peer of sample(added, NEW_PEERS_SYNCED_MAX, this.#random)) this.#send(peer, this.#digest(true))
  }

  /** Forgets an owner that is gone. */
  drop(owner: HostId): void {
    this.#hot.delete(owner)
    for (const key of this.#maps.drop(owner)) this.#output.changes.push({ kind: 'entry', owner, key, value: null })
  }

  tick(nowMs: number): void {
    if (nowMs >= this.#pushAtMs && this.#hot.size + this.#hotRegisters.size > 0) {
      this.#pushAtMs = nowMs + this.#options.pushIntervalMs
      this.#push()
    }
    if (nowMs < this.#checkAtMs) return
    const pause = this.#options.checkIntervalMs
    this.#checkAtMs = nowMs + pause / 2 + this.#random.below(pause)
    const peer = this.#peers[this.#random.below(Math.max(1, this.#peers.length))]
    if (peer !== undefined) this.#send(peer, { kind: 'check', hash: this.#hash() })
  }

  /** Time until the next `tick` is needed, unless input arrives. */
  restMs(nowMs: number): number {
    const isHot = this.#hot.size + this.#hotRegisters.size > 0
    return Math.max(0, Math.min(this.#checkAtMs, isHot ? this.#pushAtMs : Number.POSITIVE_INFINITY) - nowMs)
  }

  /** Handles a peer's message. Malformed input is counted and dropped. */
  receive(from: HostId, bytes: Uint8Array): void {
    const message = decodeMessage(bytes)
    if (!message) {
      this.counts.malformed++
      return
    }
    switch (message.kind) {
      case 'check':
        if (message.hash !== this.#hash()) this.#send(from, this.#digest(true))
        break
      case 'digest':
        this.#onDigest(from, message)
        break
      case 'delta':
        this.#onDelta(from, message)
    }
  }

  take(): ReplicatorOutput {
    const output = this.#output
    this.#output = { messages: [], changes: [] }
    return output
  }

  // ---- pushing -----------------------------------------------------------------------------------------------------------

  /** Schedules an owner's changes for pushing. `from` is the host that supplied them. */
  #schedulePush(owner: HostId, after: bigint, from: HostId): void {
    const hot = this.#hot.get(owner)
    const known = new Set([owner, from])
    this.#hot.set(owner, { after: hot ? minimum(hot.after, after) : after, rounds: this.#rounds(), known })
  }

  /** Number of push rounds needed to reach all peers with high probability. */
  #rounds(): number {
    return Math.max(2, Math.ceil(Math.log2(this.#peers.length + 2) / 2))
  }

  #push(): void {
    const registers = [...this.#hotRegisters.keys()].flatMap((key) => {
      const register = this.#registers.get(key)
      return register ? [[key, register] as const] : []
    })
    // Push only deltas. A peer that needs the full state sees a gap and requests it from one node.
    const versions = [...this.#hot].map(([owner, { after }]) => {
      const floor = this.#maps.get(owner)?.floor ?? 0n
      return [owner, after > floor ? after : floor] as const
    })
    const encode = (some: typeof versions) => encodeMessage(this.#delta(some, registers, this.#options.pushBytesMax))
    let all: Uint8Array | null = null
    for (const to of sample(this.#peers, this.#options.pushFanout, this.#random)) {
      const lacking = versions.filter(([owner]) => !this.#hot.get(owner)?.known.has(to))
      if (lacking.length + registers.length === 0) continue
      const bytes = lacking.length < versions.length ? encode(lacking) : (all ??= encode(versions))
      this.#output.messages.push({ to, bytes })
    }
    for (const [owner, hot] of this.#hot) if (--hot.rounds <= 0) this.#hot.delete(owner)
    for (const [key, rounds] of this.#hotRegisters) {
      if (rounds <= 1) this.#hotRegisters.delete(key)
      else this.#hotRegisters.set(key, rounds - 1)
    }
  }

  // ---- comparing ---------------------------------------------------------------------------------------------------------

  #digest(answer: boolean): Message {
    const versions = [...this.#maps.owners].map((owner) => [owner, this.#maps.version(owner)] as const)
    return { kind: 'digest', versions, registersHash: this.#registersHash(), partial: false, answer }
  }

  #onDigest(from: HostId, digest: Message & { readonly kind: 'digest' }): void {
    const theirs = new Map(digest.versions)
    const owners = digest.partial ? theirs.keys() : this.#maps.owners
    const versions: (readonly [HostId, bigint])[] = []
    for (const owner of owners) {
      const version = theirs.get(owner) ?? 0n
      if (version < this.#maps.version(owner)) versions.push([owner, version])
    }
    const differ = !digest.partial && digest.registersHash !== this.#registersHash()
    if (versions.length > 0 || differ) {
      this.#send(from, this.#delta(versions, differ ? [...this.#registers.entries] : [], MESSAGE_BYTES_MAX))
    }
    if (!digest.answer) return
    const lacking = digest.versions.some(
      ([owner, version]) => version > this.#maps.version(owner) && this.#admits(owner),
    )
    if (lacking || differ) this.#send(from, this.#digest(false))
  }

  /** @param versions the receiver's version of each owner to include */
  #delta(
    versions: readonly (readonly [owner: HostId, after: bigint])[],
    registers: readonly (readonly [string, Register])[],
    bytesMax: number,
  ): Message {
    let room = bytesMax
    let more = false
    const parts: [HostId, Part][] = []
    for (const [owner, after] of versions) {
      const part = room > 0 ? this.#maps.get(owner)?.since(after, room, entrySize) : undefined
      if (!part) {
        more ||= room <= 0
        continue
      }
      parts.push([owner, part])
      room -= 64 + part.entries.reduce((sum, [key, entry]) => sum + entrySize(key, entry), 0)
      more ||= part.to < this.#maps.version(owner)
    }
    const fitting: (readonly [string, Register])[] = []
    for (const one of registers) {
      room -= registerSize(...one)
      if (room < 0 && fitting.length > 0) {
        more = true
        break
      }
      fitting.push(one)
    }
    return { kind: 'delta', parts, registers: fitting, more }
  }

  #onDelta(from: HostId, delta: Message & { readonly kind: 'delta' }): void {
    const missing: [HostId, bigint][] = []
    let changed = false
    for (const [owner, part] of delta.parts) {
      const joined = this.#joinPart(owner, part, from)
      changed ||= joined === 'applied'
      if (joined === 'gap') missing.push([owner, this.#maps.version(owner)])
    }
    this.counts.gaps += missing.length
    for (const [key, register] of delta.registers) changed = this.#joinRegister(key, register) || changed
    // Request more only after making progress; otherwise rejected data would be requested forever.
    if (delta.more && changed) this.#send(from, this.#digest(false))
    else if (missing.length > 0) {
      this.#send(from, { kind: 'digest', versions: missing, registersHash: 0n, partial: true, answer: false })
    }
  }

  #joinPart(owner: HostId, part: Part, from: HostId): 'applied' | 'gap' | 'nothing' {
    if (owner === this.#options.host) {
      if (part.to > this.#maps.version(owner)) this.counts.bogus++
      return 'nothing'
    }
    if (!this.#admits(owner)) return 'nothing'
    this.#observe(part.to, owner)
    const map = this.#maps.of(owner)
    const after = map.version
    const joined = map.join(part)
    if (joined.kind === 'gap') return 'gap'
    if (joined.kind === 'known') {
      if (part.to === after) this.#hot.get(owner)?.known.add(from)
      return 'nothing'
    }
    for (const key of joined.keys) {
      this.#output.changes.push({ kind: 'entry', owner, key, value: map.get(key) ?? null })
    }
    this.#schedulePush(owner, after, from)
    return 'applied'
  }

  #joinRegister(key: string, register: Register): boolean {
    this.#observe(register.stamp, register.host)
    if (!this.#registers.join(key, register)) return false
    this.#hotRegisters.set(key, this.#rounds())
    this.#output.changes.push({ kind: 'register', key, value: register.value })
    return true
  }

  #admits(owner: HostId): boolean {
    if (!this.#accepts(owner)) return false
    if (this.#maps.get(owner) || this.#maps.size < OWNERS_MAX) return true
    this.counts.full++
    return false
  }

  /**
   * Advances the local clock, unless the timestamp is far in the future. Such updates are counted but still accepted
   * (docs/adr/0014-future-timestamps.md).
   */
  #observe(stamp: bigint, owner: HostId): void {
    if (this.#clock.observe(hlcFromBigint(stamp))) return
    const { tooFarAhead } = this.counts
    if (tooFarAhead.has(owner) || tooFarAhead.size < SKEWED_OWNERS_MAX) {
      tooFarAhead.set(owner, (tooFarAhead.get(owner) ?? 0) + 1)
    }
  }

  #hash(): bigint {
    const hash = new DigestHash()
    for (const owner of this.#maps.owners) hash.add(owner, this.#maps.version(owner))
    return BigInt.asUintN(64, hash.value + this.#registersHash())
  }

  #registersHash(): bigint {
    const hash = new DigestHash()
    for (const [key, { edit, stamp, host }] of this.#registers.entries) hash.add(`${key} ${edit} ${host}`, stamp)
    return hash.value
  }

  #send(to: HostId, message: Message): void {
    this.#output.messages.push({ to, bytes: encodeMessage(message) })
  }
}

function sample<T>(list: readonly T[], count: number, random: Random): T[] {
  const left = [...list]
  const some: T[] = []
  while (some.length < count && left.length > 0) some.push(...left.splice(random.below(left.length), 1))
  return some
}

const minimum = (a: bigint, b: bigint): bigint => (a < b ? a : b)
