/**
 * The shell around cluster/founding, for all services of this node: carries questions and answers over gRPC, keeps what was
 * promised on the disk, and has the store here make its replica once a first range is decided.
 */
import { assert, type Clock, type HostId, KvError, type Log, type Random, rangeId, type StoreId } from '@base-kv/base'
import {
  type OutgoingRequest,
  type FirstRange,
  Bootstrapper,
  emptyAcceptorState,
  type AcceptorState,
} from '@base-kv/founding'
import { decodeAnswer, decodeQuestion, encodeAnswer, encodeQuestion } from './founding-wire.ts'
import type { KeptFile } from './kept-file.ts'

const VERSION = 1
/** Names that others may ask about. */
const SERVICES_MAX = 64
/** The first voter makes its replica at once, and asks the others for votes; they make theirs by that, or by themselves so late. */
const LATE_MS = 2_000
/** What is waited for is said when it lasts. */
const SAID_AFTER_MS = 3_000

export interface FoundingService {
  readonly name: string
  readonly store: StoreId
  /** How long another node may take to begin before this one does. */
  readonly patienceMs?: number | undefined
  /** The epoch that the store takes part in. */
  epoch(): string | null
  /** The service's epoch as learned from members. It prevents a bootstrap. */
  knownEpoch?(): string | null
  /** The store is a voter of its service's first range, and holds no epoch yet. */
  begin(first: FirstRange): void
}

export interface FirstRangesOptions {
  readonly host: HostId
  /** `bootstrap.expect` */
  readonly expect: number
  /** What was promised. */
  readonly file: KeptFile
  readonly services: readonly FoundingService[]
  /** Whether this node knows of no range of any service. Absent means true. */
  isNewCluster?(): boolean
}

export interface FirstRangesDeps {
  readonly clock: Clock
  readonly random: Random
  readonly log: Log
  /** Everybody who lives, this node included. */
  members(): readonly HostId[]
  /** Who answers at each seed; null: nobody. */
  seeds(): readonly (HostId | null)[]
  /** Over the reliable channel; undefined when no answer came. */
  ask(host: HostId, question: Uint8Array): Promise<Uint8Array | undefined>
  /** What was promised cannot be kept: the process must end. */
  onBroken(error: KvError): void
}

interface Service {
  readonly founding: Bootstrapper
  readonly hosted: FoundingService | undefined
  beginsAtMs: number | null
  waitsFor: string
  waitsSinceMs: number
  said: string
}

export class FirstRanges {
  readonly #options: FirstRangesOptions
  readonly #deps: FirstRangesDeps
  readonly #services = new Map<string, Service>()
  // As of the last write that began; by service.
  #written = new Map<string, AcceptorState>()
  // One write at a time, in order.
  #writing: Promise<void> = Promise.resolve()
  #nowMs = 0
  // What was promised is not known any more: nothing may be promised.
  #forgot = false
  #closed = false

  constructor(options: FirstRangesOptions, deps: FirstRangesDeps) {
    this.#options = options
    this.#deps = deps
  }

  /** Before anything else. */
  async load(): Promise<void> {
    const { file, services } = this.#options
    const text = await file.read()
    let promises: [string, AcceptorState][] = []
    try {
      if (text !== undefined) promises = readPromises(text)
    } catch (thrown) {
      this.#forgot = true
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
    const founding = this.#services.get(name)?.founding
    return founding?.first?.range.split('_')[0] ?? founding?.joins ?? null
  }

  tick(nowMs: number): void {
    this.#nowMs = nowMs
    if (this.#forgot) return
    for (const [name, service] of this.#services) {
      service.founding.tick(nowMs)
      this.#carry(name, service)
      this.#beginWhenDue(service)
      this.#say(name, service)
    }
  }

  /** Every service has its first range, or one that others know: nothing is left to do for `tick` but to look now and then. */
  get isSettled(): boolean {
    // What others ask about a service that is not hosted here it answers, and does nothing by itself.
    return [...this.#services.values()].every(
      ({ founding, hosted }) => !hosted || founding.joins !== null || hosted.epoch() !== null,
    )
  }

  /** Members came or went. */
  stir(): void {
    for (const { founding } of this.#services.values()) founding.stir()
  }

  /** Another node's question. @returns undefined when there is nothing to say to it */
  async hear(bytes: Uint8Array): Promise<Uint8Array | undefined> {
    const asked = decodeQuestion(bytes)
    if (!asked || asked.host !== this.#options.host || this.#forgot) return undefined
    const known = this.#services.get(asked.service)
    if (!known && this.#services.size >= SERVICES_MAX) return undefined
    const { founding } = known ?? this.#add(asked.service, undefined)
    const answer = founding.hear(asked.question)
    await this.#keep()
    return encodeAnswer(answer)
  }

  /** Resolves when everything that was promised is on the disk. */
  close(): Promise<void> {
    this.#closed = true
    return this.#writing
  }

  #add(name: string, hosted: FoundingService | undefined): Service {
    const { host, expect } = this.#options
    const { random, clock } = this.#deps
    const promises = this.#written.get(name)
    const founding = new Bootstrapper(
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
        // Of this moment, as all stamps; chance tells two clusters of one millisecond apart.
        newRange: () => rangeId((BigInt(clock.wallMs()) << 16n) | BigInt(random.below(1 << 16)), 0n),
      },
    )
    const service: Service = { founding, hosted, beginsAtMs: null, waitsFor: '', waitsSinceMs: 0, said: '' }
    this.#services.set(name, service)
    return service
  }

  #carry(name: string, service: Service): void {
    if (this.#closed) return
    for (const asked of service.founding.take()) void this.#ask(name, service, asked)
  }

  async #ask(name: string, service: Service, { round, to, question }: OutgoingRequest): Promise<void> {
    const { host } = this.#options
    const { founding } = service
    let answer
    if (to === host) {
      answer = founding.hear(question)
      await this.#keep()
    } else {
      const bytes = await this.#deps.ask(to, encodeQuestion({ host: to, service: name, question }))
      answer = bytes && decodeAnswer(bytes)
    }
    founding.answered(round, to, answer?.host === to ? answer : null)
    void this.#keep()
    this.#carry(name, service)
    this.#beginWhenDue(service)
  }

  #beginWhenDue(service: Service): void {
    const { founding, hosted } = service
    const { first } = founding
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

  /** Once for each thing that is waited for. */
  #say(name: string, service: Service): void {
    const { waitsFor } = service.founding
    if (waitsFor !== '' && waitsFor !== service.waitsFor) {
      service.waitsFor = waitsFor
      service.waitsSinceMs = this.#nowMs
    }
    if (waitsFor === '' || waitsFor === service.said || this.#nowMs - service.waitsSinceMs < SAID_AFTER_MS) return
    service.said = waitsFor
    this.#deps.log.info('waiting to bootstrap', { service: name, why: waitsFor })
  }

  /** Resolves when all that was promised until now is on the disk; never when it cannot be written. */
  #keep(): Promise<void> {
    const promises = new Map([...this.#services].map(([name, { founding }]) => [name, founding.promises]))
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
