/**
 * Drives `GossipCore` with UDP, gRPC, DNS and timers, and exposes membership and the landscape.
 *
 * The node calls `changed` to republish its descriptors, and receives `onChange` when membership or the landscape
 * changes. Data consistency never depends on gossip.
 */
import { type HostId, KvError, type Log, sharedTimes, WorkThrottle } from '@base-kv/base'
import { HybridClock } from '@base-kv/hlc'
import { isRefusal, openChannel, type ServiceTable } from '@base-kv/rpc'
import type { Member } from '@base-kv/swim'
import { type BalancerState, balancerStates, stateEntryKey } from './balancer-states.ts'
import { type OverrideOutcome, Overrides } from './overrides.ts'
import { type Datagrams, openDatagrams } from './datagrams.ts'
import { FirstRanges, type FirstRangesOptions } from './first-ranges.ts'
import { GossipCore } from './gossip-core.ts'
import { type GossipFault, GossipFaults } from './gossip-faults.ts'
import { gossipService } from './gossip-service.ts'
import { HostNames } from './host-names.ts'
import { LandscapeWriter } from './landscape-entries.ts'
import { LandscapeBuilder, type LandscapeView } from './landscape-builder.ts'
import { MemberLog } from './member-log.ts'
import { NodeNames } from './node-names.ts'
import type { OverlayDeps, OverlayOptions } from './options.ts'
import { OverridesFile } from './overrides-file.ts'
import { ReliableCalls } from './reliable-calls.ts'
import { Cipher } from './cipher.ts'
import { SeedNames } from './seed-names.ts'
import { Traffic } from './traffic.ts'

/** Tick interval during bootstrap. Afterwards, ticks are scheduled on demand. */
const BOOTSTRAP_TICK_MS = 100
/** Minimum interval between descriptor reports. */
const REPORT_MS = 200
const HOUSEKEEPING_MS = 10_000
/** The pause after a report is this multiple of its duration, which bounds its CPU share. */
const REPORT_SHARE = 50
const LEAVE_WITHIN_MS = 1_500
const NODE_REPORT_KEY = 'n/report'

export class Overlay {
  readonly #options: OverlayOptions
  readonly #deps: OverlayDeps
  readonly #log: Log
  readonly #core: GossipCore
  readonly #cipher: Cipher
  readonly #names: HostNames
  readonly #calls: ReliableCalls
  readonly #writer: LandscapeWriter
  readonly #overridesFile: OverridesFile | undefined
  readonly #overrides: Overrides
  readonly #memberLog: MemberLog
  readonly #faults: GossipFaults
  readonly #nodeNames = new NodeNames()
  readonly #builder = new LandscapeBuilder()
  readonly #reportThrottle = new WorkThrottle({ factor: REPORT_SHARE, minMs: REPORT_MS })
  readonly #seeds: SeedNames
  readonly #firstRanges: FirstRanges | undefined
  /** Resolves once persisted overrides and bootstrap state are loaded. */
  readonly #loaded = Promise.withResolvers<void>()
  #datagrams: Datagrams | undefined
  #cancelTick: () => void = () => {}
  #seedAddresses: readonly string[] = []
  #remembered: readonly string[] = []
  #tickedMs = 0
  #tickAtMs = 0
  #landscape: LandscapeView | undefined
  #stale = true
  #reportAtMs = 0
  #reportLatestMs = 0
  #housekeepingAtMs = 0
  #startedMs = 0
  #onLeft: () => void = () => {}
  /** Number of packets dropped because of a missing or different secret. */
  unopened = 0
  readonly traffic = new Traffic()

  /** @throws KvError BadConfig if the advertised address is a wildcard */
  constructor(options: OverlayOptions, deps: OverlayDeps) {
    if (/^(0\.0\.0\.0|\[::\]|\*|):/.test(options.address)) {
      throw new KvError('BadConfig', `cannot advertise the wildcard address "${options.address}"`, {
        hint: 'set rpc.advertise to a host:port that the other nodes can reach',
      })
    }
    this.#options = options
    this.#deps = deps
    this.#log = deps.log.child({ part: 'gossip' })
    this.#memberLog = new MemberLog(this.#log)
    this.#faults = new GossipFaults(deps.clock, () => deps.onFaults?.())
    const { host, address, cluster, timing, deadKeptMs } = options
    const clock = new HybridClock({}, { clock: deps.clock })
    this.#core = new GossipCore(
      {
        host,
        address,
        cluster,
        adoptsEpoch: true,
        ...(timing ? { timing } : {}),
        ...(deadKeptMs ? { deadKeptMs } : {}),
      },
      { clock, random: deps.random },
    )
    this.#cipher = new Cipher(options.secret)
    const nowMs = () => deps.clock.monotonicMs()
    this.#names = new HostNames(nowMs)
    this.#calls = new ReliableCalls({
      cipher: this.#cipher,
      tls: options.tls,
      log: this.#log,
      traffic: this.traffic,
      // Seeds are dialled by IP address, but their certificates usually have only the name.
      openChannel: (to, channelOptions) =>
        (deps.openChannel ?? openChannel)(to, { ...channelOptions, resolvedFrom: this.#seeds.nameOf(to) }),
      nowMs,
    })
    const { proposalsFile, bootstrap } = options
    this.#overridesFile = proposalsFile
      ? new OverridesFile(proposalsFile, { timers: deps.timers, log: this.#log })
      : undefined
    this.#seeds = new SeedNames(options.seeds)
    this.#firstRanges = bootstrap && this.#createFirstRanges(bootstrap)
    const { swim, replicator } = this.#core
    this.#overrides = new Overrides({
      replicator,
      file: this.#overridesFile,
      members: () => swim.members(),
      ask: (to, message) => this.#calls.choose(to, host, message),
      merge: (from, message) => this.#core.bulkReceived(from, message),
      flushOutput: () => this.#flushOutput(),
    })
    this.#writer = new LandscapeWriter((key, value) => this.#core.replicator.write(key, value))
  }

  /** The Gossip gRPC service. Calls wait until persisted overrides and bootstrap state are loaded. */
  get service(): ServiceTable {
    return gossipService({
      host: this.#options.host,
      ready: this.#loaded.promise,
      core: this.#core,
      cipher: this.#cipher,
      firstRanges: this.#firstRanges,
      overrides: this.#overrides,
      traffic: this.traffic,
      decrypt: (encrypted) => this.#decrypt(encrypted),
      isLive: (host) => this.#isLive(host),
      onWrongSecret: (address) => this.#faults.add({ address, cause: 'secret', isCaller: true }),
      flushOutput: () => this.#flushOutput(),
    })
  }

  /**
   * Listens on UDP at `bind` and contacts the seeds.
   * @throws KvError BadConfig if the port is in use
   */
  async start(bind: string): Promise<void> {
    // Load stored overrides first, so that new ones are ordered after them.
    for (const [key, register] of (await this.#overridesFile?.load()) ?? [])
      this.#core.replicator.loadRegister(key, register)
    await this.#firstRanges?.load()
    this.#loaded.resolve()
    const open = this.#deps.openDatagrams ?? openDatagrams
    this.#datagrams = await open(bind, { names: this.#names, onDatagram: (bytes) => this.#onDatagram(bytes) })
    this.#startedMs = this.#deps.clock.monotonicMs()
    this.#seeds.watch({
      names: this.#names,
      timers: this.#deps.timers,
      log: this.#log,
      found: (addresses) => {
        this.#seedAddresses = addresses
        this.remember(this.#remembered)
      },
    })
    this.#tick()
  }

  // Publishing local state.

  /** Schedules a report because a local descriptor changed. */
  changed(): void {
    if (this.#stale) return
    this.#stale = true
    this.#wakeWhenDue()
  }

  /** The epoch of this node's gossip: the one that was set, or else the first one received. */
  get epoch(): string | null {
    const { epoch } = this.#core.swim
    return epoch === 0n ? null : String(epoch)
  }

  /** The cluster's identity, once this node belongs to one. */
  setEpoch(epoch: bigint): void {
    this.#core.swim.setEpoch(epoch)
  }

  /** Sets the addresses of known members. They are dialled like seeds, but do not count for bootstrap. */
  remember(addresses: readonly string[]): void {
    this.#remembered = addresses
    this.#core.swim.join([...this.#seedAddresses, ...addresses])
    this.#wakeWhenDue()
  }

  /** Publishes this node's own report, as opposed to those of its stores. */
  reportNode(report: Uint8Array): void {
    this.#core.replicator.write(NODE_REPORT_KEY, report)
    if (this.#datagrams) this.#flushOutput()
  }

  /**
   * Publishes this host's balancer state; null deletes it.
   * @returns false if the host's quota is exhausted
   */
  reportState(key: string, value: Uint8Array | null): boolean {
    return this.#core.replicator.write(stateEntryKey(key), value)
  }

  /**
   * Writes last-writer-wins overrides; an empty value removes one. Resolves once a second live member, if there is one,
   * has persisted them, or after about four seconds.
   * @throws KvError NoSpace, OutcomeUnknown
   */
  choose(choices: ReadonlyMap<string, Uint8Array>): Promise<OverrideOutcome> {
    return this.#overrides.choose(choices)
  }

  // Reading cluster state.

  /** Members, starting with this one. Includes dead members and those that left recently. */
  members(): readonly Member[] {
    return this.#core.swim.members()
  }

  landscape(): LandscapeView {
    if (this.#landscape) return this.#landscape
    const built = this.#builder.build(this.#core.replicator.maps, (host) => this.#isLive(host))
    const retired = this.#deps.retired?.(built.stores) ?? []
    this.#landscape = retired.length > 0 ? Object.freeze({ ...built, retired }) : built
    return this.#landscape
  }

  /** The latest `reportNode` of each live host. */
  nodeReports(): Map<HostId, Uint8Array> {
    const { maps } = this.#core.replicator
    const reports = new Map<HostId, Uint8Array>()
    for (const host of maps.owners) {
      const report = maps.get(host)?.get(NODE_REPORT_KEY)
      if (report && this.#isLive(host)) reports.set(host, report)
    }
    return reports
  }

  /** Time since the last packet from another member, as an estimate of the landscape's age. 0 for a single node. */
  silentMs(): number {
    const { self, heardAtMs } = this.#core.swim
    const isAlone = this.members().every(({ host, state }) => host === self.host || state === 'left')
    return isAlone ? 0 : this.#deps.clock.monotonicMs() - (heardAtMs ?? this.#startedMs)
  }

  /** The node name of a host; empty if unknown. */
  nodeName(host: HostId): string {
    return this.#nodeNames.of(host)
  }

  /** The epoch of a service's ranges, once known, also when the store here holds none of them. */
  epochOf(service: string): string | null {
    return this.#firstRanges?.epochOf(service) ?? null
  }

  /** Whether this node has met no cluster, and waits to be contacted by one before it bootstraps its own. */
  get awaitsFormerPeers(): boolean {
    return this.epoch === null && (this.#firstRanges?.awaitsFormerPeers ?? false)
  }

  states(): BalancerState[] {
    return balancerStates(this.#core.replicator.maps, (host) => this.#isLive(host))
  }

  /** The overrides currently in effect. */
  choices(): ReadonlyMap<string, Uint8Array> {
    const { entries } = this.#core.replicator.registers
    return new Map([...entries].flatMap(([key, { value }]) => (value.length > 0 ? [[key, value] as const] : [])))
  }

  /** Like `choices`, but includes removed ones, with empty values. They still count toward the limit. */
  registers(): ReadonlyMap<string, Uint8Array> {
    return new Map([...this.#core.replicator.registers.entries].map(([key, { value }]) => [key, value]))
  }

  /** Why this node cannot gossip with seeds or members that are running. */
  faults(): GossipFault[] {
    const { swim } = this.#core
    const recent = this.#faults.recent().filter(({ address }) => swim.hostAt(address) === undefined)
    // This node's own attempts say more than a caller's, and are more recent.
    const dialled = recent.filter((fault) => !(fault.cause === 'secret' && fault.isCaller))
    return [
      ...(dialled.length > 0 ? dialled : recent),
      ...swim.withoutDatagrams().map(({ address }) => ({ address, cause: 'udp' as const })),
    ]
  }

  /** Counts of dropped or anomalous packets, by reason. */
  counts(): Readonly<Record<string, number>> {
    const { counts } = this.#core.swim
    const { malformed, bogus, gaps, full, tooFarAhead } = this.#core.replicator.counts
    const tooFar = [...tooFarAhead.values()].reduce((sum, count) => sum + count, 0)
    return {
      ...Object.fromEntries(Object.entries(counts)),
      unopened: this.unopened,
      mapsMalformed: malformed,
      mapsBogus: bogus,
      gaps,
      full,
      tooFarAhead: tooFar,
    }
  }

  /** Announces a graceful leave, then stops. */
  async leave(): Promise<void> {
    if (this.#datagrams) {
      const spread = new Promise<void>((resolve) => {
        this.#onLeft = resolve
        this.#deps.timers.after(LEAVE_WITHIN_MS, resolve)
      })
      this.#core.swim.leave()
      this.#flushOutput()
      await spread
    }
    await this.close()
  }

  /** Stops without notifying peers. */
  async close(): Promise<void> {
    this.#seeds.stop()
    this.#cancelTick()
    this.#cancelTick = () => {}
    this.#calls.close()
    const datagrams = this.#datagrams
    this.#datagrams = undefined
    await datagrams?.close()
    await this.#overridesFile?.flush(this.#core.replicator.registers)
    await this.#firstRanges?.close()
  }

  // ---- driving -----------------------------------------------------------------------------------------------------------

  #tick(): void {
    if (!this.#datagrams) return
    const nowMs = this.#deps.clock.monotonicMs()
    this.#report(nowMs)
    this.#core.tick(nowMs)
    this.#firstRanges?.tick(nowMs)
    if (nowMs >= this.#housekeepingAtMs) {
      this.#housekeepingAtMs = nowMs + HOUSEKEEPING_MS
      this.#calls.closeUnused()
    }
    this.#tickedMs = nowMs
    this.#tickAtMs = Number.POSITIVE_INFINITY
    this.#flushOutput()
  }

  /** Schedules the next tick for the earliest pending work, so that an idle node does not poll. */
  #wakeWhenDue(): void {
    if (!this.#datagrams) return
    const nowMs = this.#deps.clock.monotonicMs()
    let dueMs = nowMs + this.#core.restMs(nowMs)
    if (this.#stale) dueMs = Math.min(dueMs, this.#reportAtMs)
    if (this.#firstRanges && !this.#firstRanges.isSettled) dueMs = Math.min(dueMs, this.#tickedMs + BOOTSTRAP_TICK_MS)
    // Round up: a timer that fires early would need a second wake-up.
    const atMs = Math.max(nowMs, Math.ceil(dueMs)) + 1
    if (Math.abs(atMs - this.#tickAtMs) < 2) return
    this.#tickAtMs = atMs
    this.#cancelTick()
    this.#cancelTick = this.#deps.timers.after(atMs - nowMs, () => this.#tick())
  }

  #report(nowMs: number): void {
    if (nowMs < this.#reportAtMs || !(this.#stale || nowMs >= this.#reportLatestMs)) return
    this.#stale = false
    const members = this.members().filter(({ host }) => this.#isLive(host)).length
    const refused = this.#writer.report(this.#deps.describe(), nowMs, members)
    const tookMs = this.#deps.clock.monotonicMs() - nowMs
    this.#reportAtMs = nowMs + this.#reportThrottle.pauseAfter(tookMs)
    this.#reportLatestMs = nowMs + sharedTimes.idleReportIntervalMs
    if (refused > 0) this.#log.warn('too many ranges to publish all descriptors through gossip', { refused })
  }

  #onDatagram(encrypted: Uint8Array): void {
    this.traffic.receivedBytes += encrypted.length
    const bytes = this.#decrypt(encrypted)
    if (!bytes) return
    this.#core.receive(bytes, this.#deps.clock.monotonicMs())
    this.#flushOutput()
  }

  #decrypt(encrypted: Uint8Array): Uint8Array | undefined {
    const bytes = this.#cipher.decrypt(encrypted)
    if (!bytes) this.unopened++
    return bytes
  }

  #createFirstRanges(bootstrap: Omit<FirstRangesOptions, 'host'>): FirstRanges {
    const { swim } = this.#core
    return new FirstRanges(
      { ...bootstrap, host: this.#options.host },
      {
        clock: this.#deps.clock,
        random: this.#deps.random,
        log: this.#log,
        members: () => swim.members().flatMap(({ host }) => (this.#isLive(host) ? [host] : [])),
        seeds: () => this.#seeds.answering((address) => swim.hostAt(address)),
        ask: async (host, question) => {
          const address = swim.member(host)?.address
          return address === undefined ? undefined : this.#calls.found(address, question)
        },
        onBroken: (error) => this.#deps.onBroken?.(error),
      },
    )
  }

  #flushOutput(): void {
    const { packets, probes, syncs, bulks, events, changes } = this.#core.take()
    for (const { to, bytes } of packets) {
      const encrypted = this.#cipher.encrypt(bytes)
      this.traffic.sentBytes += encrypted.length
      this.#datagrams?.send(to, encrypted)
    }
    for (const { id, address, timeoutMs } of probes) {
      void this.#calls.probe(address, timeoutMs, this.epoch).then((host) => {
        this.#core.swim.probed(id, host)
        if (this.#core.swim.withoutDatagrams().length > 0) this.#deps.onFaults?.()
        this.#flushOutput()
      })
    }
    for (const { id, address, state } of syncs) void this.#sync(id, address, state)
    for (const { address, bytes } of bulks) this.#calls.deliver(address, this.#options.host, bytes)
    this.#wakeWhenDue()
    let hasChanged = changes.length > 0
    if (changes.some(({ kind }) => kind === 'register')) {
      this.#overridesFile?.changed(this.#core.replicator.registers)
      this.#deps.onChoices?.()
    }
    for (const change of changes)
      if (change.kind === 'entry') this.#nodeNames.learn(change.owner, change.key, change.value)
    for (const event of events) {
      switch (event.kind) {
        case 'member':
          this.#memberLog.changed(event.member, event.before)
          if (event.member.state !== event.before?.state) {
            this.#firstRanges?.membersChanged()
            // A restarted container keeps its name but not its IP address.
            this.#names.refresh(event.member.address)
          }
          hasChanged = true
          break
        case 'refused':
          this.#memberLog.refused(event.address, event.reason)
          break
        case 'superseded':
          this.#log.error("another process is using this node's address; peers consider this node dead", {
            address: this.#options.address,
          })
          break
        case 'leaveSpread':
          this.#onLeft()
      }
    }
    if (!hasChanged) return
    this.#landscape = undefined
    this.#deps.onChange?.()
  }

  async #sync(id: number, address: string, state: Uint8Array): Promise<void> {
    const outcome = await this.#calls.sync(address, state)
    if ('failed' in outcome && outcome.failed.includes('cluster.secret')) {
      this.#memberLog.refused(address, outcome.failed)
      this.#faults.add({ address, cause: 'secret' })
    } else if ('failed' in outcome && outcome.error && isRefusal(outcome.error)) {
      this.#faults.add({ address, cause: 'connection', error: outcome.error })
    } else this.#faults.delete(address)
    this.#core.swim.syncAnswered(id, outcome)
    this.#flushOutput()
  }

  #isLive(host: HostId): boolean {
    const state = this.#core.swim.member(host)?.state
    return state === 'alive' || state === 'suspect'
  }
}
