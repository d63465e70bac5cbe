/**
 * Drives bootstrap (cluster/bootstrap) for all services of this node. It exchanges requests over gRPC, persists the
 * acceptor state, and has the local store create its replica once a first range is decided.
 */
import {
  assert,
  type Clock,
  type HostId,
  KvError,
  type Log,
  PauseDetector,
  type Random,
  rangeId,
  type StoreId,
} from '@base-kv/base'
import {
  type OutgoingRequest,
  type FirstRange,
  Bootstrapper,
  emptyAcceptorState,
  type AcceptorState,
} from '@base-kv/bootstrap'
import { decodeResponse, decodeRequest, encodeResponse, encodeRequest } from './bootstrap-wire.ts'
import type { DurableFile } from './durable-file.ts'

const VERSION = 1
/** Bounds the service names that peers can make this node track. */
const SERVICES_MAX = 64
/**
 * The first voter creates its replica immediately, and its vote requests create the others. Failing that, they create
 * theirs after one to two times this delay.
 */
const LATE_MS = 2_000
/** A wait is logged once it has lasted this long. */
const LOG_AFTER_MS = 3_000
/** A longer gap between ticks is a pause of this process, in which no peer could reach it. */
const PAUSE_MS = 1_000

export interface BootstrapService {
  readonly name: string
  readonly store: StoreId
  /** How long to defer to the preferred proposer. */
  readonly patienceMs?: number | undefined
  /** The epoch that the store belongs to. */
  epoch(): string | null
  /** The service's epoch as learned from members. It prevents a bootstrap. */
  knownEpoch?(): string | null
  /** Called if the store is a voter of the decided range and has no epoch yet. */
  begin(first: FirstRange): void
}

export interface FirstRangesOptions {
  readonly host: HostId
  /** `bootstrap.expect` */
  readonly expect: number
  /** Holds the acceptor state. */
  readonly file: DurableFile
  readonly services: readonly BootstrapService[]
  /** Whether this node knows of no range of any service. Absent means true. */
  isNewCluster?(): boolean
  /** For how long after its start this node proposes nothing, so that an existing cluster can contact it. */
  readonly formerPeersWaitMs: number
}

export interface FirstRangesDeps {
  readonly clock: Clock
  readonly random: Random
  readonly log: Log
  /** The live members, including this node. */
  members(): readonly HostId[]
  /** The host at each seed, or null if it does not respond. */
  seeds(): readonly (HostId | null)[]
  /** Over the reliable channel; undefined when no answer came. */
  ask(host: HostId, question: Uint8Array): Promise<Uint8Array | undefined>
  /** Called if the acceptor state cannot be persisted. The process must exit. */
  onBroken(error: KvError): void
}

interface Service {
  readonly bootstrapper: Bootstrapper
  readonly hosted: BootstrapService | undefined
  beginsAtMs: number | null
  waitsFor: string
  waitsSinceMs: number
  logged: string
}

export class FirstRanges {
  readonly #options: FirstRangesOptions
  readonly #deps: FirstRangesDeps
  readonly #services = new Map<string, Service>()
  // The state of each service as of the last write that was started.
  #written = new Map<string, AcceptorState>()
  // One write at a time, in order.
  #writing: Promise<void> = Promise.resolve()
  #nowMs = 0
  // The time since the first tick, without pauses.
  #listenedMs = 0
  readonly #pauses = new PauseDetector(PAUSE_MS)
  // The acceptor state is lost, so this node must not take part: it could break earlier promises.
  #isStateLost = false
  #closed = false

  constructor(options: FirstRangesOptions, deps: FirstRangesDeps) {
    this.#options = options
    this.#deps = deps
  }

  /** Call it before any other method. */
  async load(): Promise<void> {
    const { file, services } = this.#options
    const text = await file.read()
    let promises: [string, AcceptorState][] = []
    try {
      if (text !== undefined) promises = readPromises(text)
    } catch (thrown) {
      this.#isStateLost = true
      this.#deps.log.error('cannot read bootstrap state; this node will not take part in bootstrap', {
        file: file.path,
        error: String(thrown),
        hint: "if the node's stores already hold ranges, the file is not needed and can be deleted",
      })
    }
    this.#written = new Map(promises)
    for (const hosted of services) this.#add(hosted.name, hosted)
    for (const [name] of promises) if (!this.#services.has(name)) this.#add(name, undefined)
  }

  /** The epoch of the service's ranges, as soon as it is known here, also when the store holds none of them. */
  epochOf(name: string): string | null {
    const bootstrapper = this.#services.get(name)?.bootstrapper
    return bootstrapper?.first?.range.split('_')[0] ?? bootstrapper?.joins ?? null
  }

  /** Whether it is still too soon after the start to propose a first range. */
  get awaitsFormerPeers(): boolean {
    const { expect, formerPeersWaitMs } = this.#options
    return expect > 0 && !this.#isStateLost && this.#listenedMs < formerPeersWaitMs
  }

  tick(nowMs: number): void {
    this.#nowMs = nowMs
    this.#listenedMs += this.#pauses.elapsedMs(nowMs) ?? 0
    if (this.#isStateLost) return
    for (const [name, service] of this.#services) {
      service.bootstrapper.tick(nowMs)
      this.#sendRequests(name, service)
      this.#beginWhenDue(service)
      this.#logWait(name, service)
    }
  }

  /** Whether every hosted service has an epoch, so that frequent ticks are no longer needed. */
  get isSettled(): boolean {
    // For a service that it does not host, this node only responds to requests.
    return [...this.#services.values()].every(
      ({ bootstrapper, hosted }) => !hosted || bootstrapper.joins !== null || hosted.epoch() !== null,
    )
  }

  /** Call it when the membership changes. */
  membersChanged(): void {
    for (const { bootstrapper } of this.#services.values()) bootstrapper.stir()
  }

  /**
   * Handles a peer's request.
   * @returns the response, or undefined if the request is ignored
   */
  async receive(bytes: Uint8Array): Promise<Uint8Array | undefined> {
    const asked = decodeRequest(bytes)
    if (!asked || asked.host !== this.#options.host || this.#isStateLost) return undefined
    const known = this.#services.get(asked.service)
    if (!known && this.#services.size >= SERVICES_MAX) return undefined
    const { bootstrapper } = known ?? this.#add(asked.service, undefined)
    const answer = bootstrapper.hear(asked.question)
    await this.#persist()
    return encodeResponse(answer)
  }

  /** Resolves when the acceptor state is durable. */
  close(): Promise<void> {
    this.#closed = true
    return this.#writing
  }

  #add(name: string, hosted: BootstrapService | undefined): Service {
    const { host, expect } = this.#options
    const { random, clock } = this.#deps
    const promises = this.#written.get(name)
    const bootstrapper = new Bootstrapper(
      {
        host,
        expect,
        store: hosted?.store ?? null,
        ...(promises ? { promises } : {}),
        patienceMs: hosted?.patienceMs,
      },
      {
        random,
        members: () => this.#deps.members(),
        seeds: () => this.#deps.seeds(),
        epoch: () => hosted?.epoch() ?? null,
        knownEpoch: () => hosted?.knownEpoch?.() ?? null,
        isNewCluster: () => this.#options.isNewCluster?.() ?? true,
        awaitsFormerPeers: () => this.awaitsFormerPeers,
        // The epoch has the form of an HLC timestamp. Random low bits separate clusters created in the same
        // millisecond.
        newRange: () => rangeId((BigInt(clock.wallMs()) << 16n) | BigInt(random.below(1 << 16)), 0n),
      },
    )
    const service: Service = { bootstrapper, hosted, beginsAtMs: null, waitsFor: '', waitsSinceMs: 0, logged: '' }
    this.#services.set(name, service)
    return service
  }

  #sendRequests(name: string, service: Service): void {
    if (this.#closed) return
    for (const asked of service.bootstrapper.take()) void this.#ask(name, service, asked)
  }

  async #ask(name: string, service: Service, { round, to, question }: OutgoingRequest): Promise<void> {
    const { host } = this.#options
    const { bootstrapper } = service
    let answer
    if (to === host) {
      answer = bootstrapper.hear(question)
      await this.#persist()
    } else {
      const bytes = await this.#deps.ask(to, encodeRequest({ host: to, service: name, question }))
      answer = bytes && decodeResponse(bytes)
    }
    bootstrapper.answered(round, to, answer?.host === to ? answer : null)
    void this.#persist()
    this.#sendRequests(name, service)
    this.#beginWhenDue(service)
  }

  #beginWhenDue(service: Service): void {
    const { bootstrapper, hosted } = service
    const { first } = bootstrapper
    if (this.#closed || !first || !hosted || hosted.epoch() !== null || !first.voters.includes(hosted.store)) return
    if (service.beginsAtMs === null) {
      this.#deps.log.info('the first range is decided', { service: hosted.name, ...first })
      const late = first.voters[0] === hosted.store ? 0 : LATE_MS + this.#deps.random.below(LATE_MS)
      service.beginsAtMs = this.#nowMs + late
    }
    if (this.#nowMs < service.beginsAtMs) return
    service.beginsAtMs = Number.POSITIVE_INFINITY
    hosted.begin(first)
  }

  /** Logs each reason for waiting once. */
  #logWait(name: string, service: Service): void {
    const { waitsFor } = service.bootstrapper
    if (waitsFor !== '' && waitsFor !== service.waitsFor) {
      service.waitsFor = waitsFor
      service.waitsSinceMs = this.#nowMs
    }
    if (waitsFor === '' || waitsFor === service.logged || this.#nowMs - service.waitsSinceMs < LOG_AFTER_MS) return
    service.logged = waitsFor
    this.#deps.log.info('waiting to bootstrap', { service: name, why: waitsFor })
  }

  /** Resolves when the current acceptor state is durable, and never if the write fails. */
  #persist(): Promise<void> {
    const promises = new Map([...this.#services].map(([name, { bootstrapper }]) => [name, bootstrapper.promises]))
    const changed = [...promises].some(([name, one]) => one !== (this.#written.get(name) ?? emptyAcceptorState))
    if (changed) {
      this.#written = promises
      this.#writing = this.#writing.then(() => this.#write(promises))
    }
    return this.#writing
  }

  async #write(promises: ReadonlyMap<string, AcceptorState>): Promise<void> {
    try {
      await this.#options.file.write(
        `${JSON.stringify({ version: VERSION, services: Object.fromEntries(promises) })}\n`,
      )
    } catch (cause) {
      this.#deps.onBroken(
        new KvError('StorageFailed', `cannot write ${this.#options.file.path}: ${String(cause)}`, { cause }),
      )
      await new Promise(() => {})
    }
  }
}

function readPromises(text: string): [string, AcceptorState][] {
  const { version, services } = JSON.parse(text) as { version: number; services: Record<string, AcceptorState> }
  assert(version === VERSION, () => `version ${version}`)
  return Object.entries(services)
}
