/**
 * Executes the fault schedule. Faults overlap: a node that two faults hold in the same way is released when the last one ends.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { toKvError } from '@base-kv/base'
import { fetchView, type TemporaryCluster } from '@base-kv/cli'
import type { ClusterView } from '@base-kv/health'
import { BitFlips } from './bit-flips.ts'
import { changeRanges } from './change-ranges.ts'
import { corruptStore } from './corrupt-store.ts'
import { FaultTally } from './fault-tally.ts'
import { setDrained, startCopy } from './operator-faults.ts'
import { type Pace, steadyPace } from './pace.ts'
import { type FaultKind, isRangeChange, losesData, type NodeFault, type PlannedFault } from './schedule.ts'
import { sharedClock } from './shared-clock.ts'
import type { Hindrance } from './silence.ts'
import type { Surroundings } from './surroundings.ts'
import { waitFor } from './health.ts'

const DESCRIBE_TIMEOUT_MS = 1_000
const ENDS_WITHIN_MS = 500
const CLOCK_JUMP_SECONDS_MAX = 3_600
export const DRIFT_MAX = 0.2
/** A busy machine is slow to start a process. One that takes longer than this hangs. */
const SERVES_WITHIN_MS = 30_000
/** The time allowed for replacing the replicas of a wiped disk. */
const REPLACED_WITHIN_MS = 20_000

/** What a fault does to a node while it lasts. */
type Hold =
  'down' | 'still' | 'apart' | 'deaf' | 'lossy' | 'slow' | 'doubling' | 'full' | 'low' | 'hung' | 'wrong' | 'drained'

const holds: Readonly<Record<NodeFault, Hold>> = {
  'kill one': 'down',
  'kill leader': 'down',
  'kill majority': 'down',
  'kill all': 'down',
  restart: 'down',
  'wipe one': 'down',
  'corrupt one': 'down',
  'flip a bit': 'down',
  'copy one': 'down',
  'drain one': 'drained',
  'pause one': 'still',
  'pause leader': 'still',
  'isolate one': 'apart',
  'isolate leader': 'apart',
  'partition halves': 'apart',
  'one-way partition': 'deaf',
  'lossy link': 'lossy',
  'slow link': 'slow',
  'duplicating link': 'doubling',
  'full disk': 'full',
  'nearly full disk': 'low',
  'hung disk': 'hung',
  'hung disk of leader': 'hung',
  'power cut': 'down',
  'power cut for all': 'down',
  'clock jump': 'wrong',
  'clock drift': 'down',
}

/** A node keeps serving under these. */
const harmless: ReadonlySet<Hold> = new Set<Hold>(['doubling', 'wrong', 'drained'])

const afterwards: Readonly<Record<Hold, string>> = {
  down: 'is started',
  still: 'is resumed',
  apart: 'is reconnected',
  deaf: 'receives packets again',
  lossy: 'no longer loses packets',
  slow: 'has normal latency again',
  doubling: 'no longer duplicates packets',
  full: 'has free disk space again',
  low: 'has free disk space again',
  hung: 'has a responsive disk again',
  drained: 'is undrained',
  wrong: 'has a correct clock again',
}

/** Why the cluster refused an operator's command, or null if the step succeeded. */
type Failure = string | null

const LATE_MS = 1_000

export class Nemesis {
  readonly #tally = new FaultTally()
  /** How often each kind succeeded. */
  readonly counts: ReadonlyMap<FaultKind, number> = this.#tally.done
  /** Nodes whose files were corrupted. They are expected to say so. */
  readonly corrupted = new Set<string>()
  readonly flips: BitFlips
  readonly #cluster: TemporaryCluster
  readonly #around: Surroundings
  readonly #note: (text: string) => void
  readonly #hindrances: Promise<Hindrance>[] = []
  readonly #holds = new Map<string, number>()
  readonly #queues = new Map<string, Promise<unknown>>()

  /** `around` must provide what the schedule needs. */
  constructor(cluster: TemporaryCluster, around: Surroundings, note: (text: string) => void) {
    this.#cluster = cluster
    this.#around = around
    this.#note = note
    this.flips = new BitFlips(cluster, note)
  }

  /** Resolves when all faults have ended and every node runs. */
  async execute(schedule: readonly PlannedFault[], pace: Pace = steadyPace()): Promise<void> {
    const toNodes = schedule.filter(({ kind }) => !isRangeChange(kind))
    const toRanges = schedule.filter(({ kind }) => isRangeChange(kind))
    await Promise.all([
      ...toNodes.map(async (fault) => {
        await pace.until(fault.beginMs)
        await this.#hit(fault, () => pace.until(fault.beginMs + fault.lastsMs))
      }),
      (async () => {
        // Sequential, as an operator would do it. Changes that fall due during a slow one are skipped.
        for (const { kind, beginMs, dice } of toRanges) {
          const lateMs = await pace.until(beginMs)
          if (!isRangeChange(kind) || lateMs > LATE_MS) continue
          await this.#change(kind, dice)
        }
      })(),
    ])
    for (const line of this.#tally.describe(schedule)) this.#note(line)
  }

  /** Each period lasts until its node served again. */
  hindrances(): Promise<readonly Hindrance[]> {
    return Promise.all(this.#hindrances)
  }

  /** Whether no fault keeps this node from running. On a full disk it may exit by itself. */
  isFree(name: string): boolean {
    return !this.#isHeld('down', name) && !this.#isHeld('full', name) && !this.#isHeld('low', name)
  }

  async #hit({ kind, dice }: PlannedFault, end: () => Promise<unknown>): Promise<void> {
    if (isRangeChange(kind)) return
    const victims = this.#victims(kind, dice, await this.#leader())
    const hold = holds[kind]
    this.#note(`${kind}: ${victims.join(', ')}`)
    const fromMs = sharedClock.monotonicMs()
    for (const name of victims) this.#hold(hold, name, 1)
    const failures = await Promise.all(
      victims.map((name) => this.#serialize(name, () => this.#begin(kind, name, dice))),
    )
    this.#record(kind, failures.find((failure) => failure !== null) ?? null)
    await end()
    for (const name of victims) {
      // A node stays "held" until its process is there again.
      if (this.#holds.get(`${hold} ${name}`) === 1) {
        const failure = await this.#serialize(name, () => this.#end(hold, name))
        this.#note(failure === null ? `${name} ${afterwards[hold]}` : `ending ${kind} failed: ${failure}`)
      }
      this.#hold(hold, name, -1)
      if (!harmless.has(hold)) this.#hindrances.push(this.#hindrance(kind, name, fromMs))
    }
  }

  #record(kind: FaultKind, failure: Failure): void {
    this.#tally.add(kind, failure === null ? 'done' : 'failed')
    if (failure !== null) this.#note(`${kind} failed: ${failure}`)
  }

  async #hindrance(kind: NodeFault, name: string, fromMs: number): Promise<Hindrance> {
    const address = this.#cluster.endpoints[this.#numberOf(name)] ?? ''
    await waitFor({ endpoints: [address] }, performance.now() + SERVES_WITHIN_MS, () => null)
    return { name, fromMs, toMs: sharedClock.monotonicMs() + (losesData(kind) ? REPLACED_WITHIN_MS : 0) }
  }

  async #begin(kind: NodeFault, name: string, dice: number): Promise<Failure> {
    const { networks, disks, clocks } = this.#around
    const number = this.#numberOf(name)
    const hold = holds[kind]
    switch (hold) {
      case 'down':
        if (kind === 'flip a bit') return this.#flipBit(name, dice)
        await this.#takeDown(kind, name, dice)
        break
      case 'drained':
        return setDrained(this.#cluster, name, true)
      case 'still':
        this.#cluster.pause(name)
        break
      case 'apart':
        networks?.cutOff([number])
        break
      case 'deaf':
      case 'lossy':
      case 'slow':
      case 'doubling':
        if (this.#holds.get(`${hold} ${name}`) === 1) networks?.disturb(number, hold)
        break
      case 'full':
      case 'low':
        disks?.fill(number, hold === 'full')
        break
      case 'hung':
        disks?.freeze(number)
        break
      case 'wrong':
        clocks?.set(number, (dice % (2 * CLOCK_JUMP_SECONDS_MAX)) - CLOCK_JUMP_SECONDS_MAX)
        break
    }
    return null
  }

  async #end(hold: Hold, name: string): Promise<Failure> {
    const { networks, disks, clocks } = this.#around
    const number = this.#numberOf(name)
    switch (hold) {
      case 'down':
        await this.#cluster.start(name)
        break
      case 'drained':
        return setDrained(this.#cluster, name, false)
      case 'still':
        this.#cluster.resume(name)
        break
      case 'apart':
        networks?.heal([number])
        break
      case 'deaf':
      case 'lossy':
      case 'slow':
      case 'doubling':
        networks?.calm(number, hold)
        break
      case 'full':
      case 'low':
        // The other disk fault may still be active; the next fault sets it up again.
        disks?.free(number)
        // Its first failed write has ended it, or is about to.
        await sleep(ENDS_WITHIN_MS)
        if (!this.#isHeld('down', name)) await this.#cluster.start(name)
        break
      case 'hung':
        disks?.thaw(number)
        break
      case 'wrong':
        clocks?.set(number, 0)
        break
    }
    return null
  }

  async #takeDown(kind: NodeFault, name: string, dice: number): Promise<void> {
    const { disks, clocks } = this.#around
    const number = this.#numberOf(name)
    // A process that waits for a frozen disk cannot even be killed.
    disks?.thaw(number)
    switch (kind) {
      case 'restart':
        return this.#cluster.stop(name)
      case 'copy one':
        // A copy is indistinguishable from a move if another fault hides the original.
        return this.#holdCount(name) === 1 ? startCopy(this.#cluster, name) : this.#cluster.kill(name)
      case 'corrupt one':
        await this.#cluster.kill(name)
        this.corrupted.add(name)
        return this.#note(await corruptStore(this.#cluster.folder, name, dice))
      case 'wipe one':
        return this.#cluster.wipe(name)
      case 'power cut':
      case 'power cut for all':
        // Pause it first, so that no client sees a result of the powerless disk.
        this.#cluster.pause(name)
        disks?.cutPower(number)
        await this.#cluster.kill(name)
        disks?.powerOn(number)
        return undefined
      case 'clock drift':
        await this.#cluster.kill(name)
        clocks?.drift(number, 1 - DRIFT_MAX + (dice % 1_000) * (DRIFT_MAX / 500))
        return undefined
      default:
        return this.#cluster.kill(name)
    }
  }

  async #flipBit(name: string, dice: number): Promise<Failure> {
    const failure = await this.flips.killAndFlip(name, dice)
    if (failure === null) this.corrupted.add(name)
    return failure
  }

  /** Serializes the actions on one node. */
  #serialize(name: string, work: () => Promise<Failure>): Promise<Failure> {
    const done = (this.#queues.get(name) ?? Promise.resolve()).then(work)
    this.#queues.set(name, done)
    return done
  }

  #numberOf = (wanted: string): number => this.#cluster.nodes().findIndex(({ name }) => name === wanted)

  #victims(kind: NodeFault, dice: number, leader: string | undefined): readonly string[] {
    const names = this.#cluster.nodes().map(({ name }) => name)
    const first = dice % names.length
    const from = [...names.slice(first), ...names.slice(0, first)]
    switch (kind) {
      case 'kill all':
      case 'power cut for all':
        return names
      case 'partition halves':
        return from.slice(0, Math.floor(names.length / 2))
      case 'kill majority':
        return from.slice(0, Math.floor(names.length / 2) + 1)
      case 'kill leader':
      case 'pause leader':
      case 'isolate leader':
      case 'hung disk of leader':
        return [leader ?? from[0] ?? '']
      default:
        return from.slice(0, 1)
    }
  }

  async #change(kind: Parameters<typeof changeRanges>[1]['kind'], dice: number): Promise<void> {
    try {
      const words = await changeRanges(this.#cluster.endpoints, { kind, dice })
      if (words === undefined) return
      this.#record(kind, null)
      this.#note(`${kind}: ${words}`)
    } catch (thrown) {
      // A dead node or a concurrent change can cause a rejection, which is only counted. No fault explains these two codes.
      const { code, message } = toKvError(thrown)
      if (code === 'InternalError' || code === 'Corrupt') this.#record(kind, message)
      else this.#tally.add(kind, 'failed')
    }
  }

  /** The leader of the first range that has one. */
  async #leader(): Promise<string | undefined> {
    const view: ClusterView | undefined = await fetchView(this.#cluster.endpoints, DESCRIBE_TIMEOUT_MS).catch(
      () => undefined,
    )
    return view?.ranges.find(({ leader }) => leader !== null)?.leader?.node
  }

  #holdCount = (name: string): number =>
    [...this.#holds].reduce((sum, [key, count]) => sum + (key.endsWith(` ${name}`) ? count : 0), 0)

  #isHeld = (hold: Hold, name: string): boolean => (this.#holds.get(`${hold} ${name}`) ?? 0) > 0

  #hold(hold: Hold, name: string, by: 1 | -1): void {
    this.#holds.set(`${hold} ${name}`, (this.#holds.get(`${hold} ${name}`) ?? 0) + by)
  }
}
