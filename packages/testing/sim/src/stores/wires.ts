/**
 * The network between stores. Frames of Raft messages can be lost, delayed, duplicated or reordered, and snapshot streams can
 * break. It also reports lost and restarted peers, as real connections do.
 */
import { KvError, rangeIdFromBytes, type StoreId } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type Incoming, LinkStatus, PeerStatuses, type StoreTransport, toProtobuf, unpackFrame } from '@base-kv/store'
import type { Prng } from '../prng.ts'
import { checkOffer, type DelegatedCopy, watchDelegatedCopy } from './delegated-copy.ts'
import type { Process } from './machine.ts'
import { machineOf, shortStore } from './store-names.ts'
import type { World } from './world.ts'

const DENIED_ELECTION_TIMEOUTS = 30

/** @param accepts is asked as each message arrives; false drops it. */
export function transportOf(
  process: Process,
  world: World,
  accepts?: (to: Process, message: v1.RaftMessage) => boolean,
): StoreTransport {
  const { machine } = process
  const statuses = new PeerStatuses()
  // On the longer links of a plan, leaders therefore keep several entries in flight.
  const link = Object.assign(new LinkStatus(), { roundTripMs: 2 * world.plan.latencyMs })
  const transmit = (to: StoreId, frame: Buffer): boolean => {
    if (!process.effect()) return false
    statuses.of(to).link = link
    const target = machineOf(to)
    const decode = (): readonly Incoming[] => unpackFrame(frame).messages
    const messages = decode()
    for (const message of messages) if (process.storage) checkOffer(process.storage, message)
    world.trace.add('send', machine.number, target, ...messages.map(({ type }) => type))
    world.network.send(machine.number, target, (there) => {
      if (there.id !== to || !there.store) return
      world.trace.add('receive', machine.number, target, frame.length)
      const accepted = accepts ? decode().filter((message) => accepts(there, toProtobuf(message))) : decode()
      // The filter may have ended the process.
      if (there.isAlive) there.store.handleFrame(accepted)
    })
    return true
  }
  return {
    send: transmit,
    statuses,
    slowLinks: () => [],
    probeLinks: async () => {},
    nodeOf: () => null,
    reachable: () => reachableFrom(process),
    pullSnapshot(from, request) {
      if (isDeniedFirstSnapshot(process, request)) throw new KvError('Unreachable', 'the snapshot connection failed')
      return new SnapshotPull(process, world, from, v1.PullSnapshotRequest.encode(request).finish())
    },
  }
}

/**
 * A machine that may have lost a split in a data stall gets no data for its empty replicas for a while, as if their ranges
 * were large. Its copy of a right half's keys then stays in the left half's replica.
 */
function isDeniedFirstSnapshot({ machine, storage }: Process, { range }: v1.PullSnapshotRequest.$Properties): boolean {
  const { calm, heap, plan } = machine.world
  if (calm || heap.now > machine.dataStalledUntilMs + DENIED_ELECTION_TIMEOUTS * plan.raft.electionTimeoutMs)
    return false
  return range != null && storage?.data.has(rangeIdFromBytes(range)) === false
}

/** Stores on other machines that a process can talk to. */
export function reachableFrom({ machine }: Process): readonly StoreId[] {
  const { machines, network } = machine.world
  return machines
    .filter((other) => other !== machine && other.up && !network.isCut(machine.number, other.number))
    .map(({ store }) => store)
}

/** One snapshot stream. The receiver requests each chunk, which gives backpressure. */
class SnapshotPull implements AsyncIterable<v1.SnapshotChunk>, AsyncIterator<v1.SnapshotChunk> {
  readonly #process: Process
  readonly #world: World
  readonly #from: StoreId
  readonly #request: Uint8Array
  // The sender's side, set by the first request.
  #sender: { readonly process: Process; readonly chunks: AsyncIterator<v1.SnapshotChunk.$Properties> } | null = null
  #waiting: ((answer: IteratorResult<v1.SnapshotChunk> | KvError) => void) | null = null
  /** Set if the sender did not lead when the stream began. */
  #delegated: DelegatedCopy | null = null
  #asked = 0
  #isOver = false

  constructor(process: Process, world: World, from: StoreId, request: Uint8Array) {
    this.#process = process
    this.#world = world
    this.#from = from
    this.#request = request
  }

  [Symbol.asyncIterator](): AsyncIterator<v1.SnapshotChunk> {
    return this
  }

  next(): Promise<IteratorResult<v1.SnapshotChunk>> {
    if (this.#isOver) return Promise.resolve({ done: true, value: undefined })
    const number = ++this.#asked
    return new Promise((resolve, reject) => {
      this.#waiting = (answer) => {
        this.#waiting = null
        if (answer instanceof KvError) reject(answer)
        else resolve(answer)
      }
      const { heap, plan, calm } = this.#world
      if (plan.chunkGapMs && !calm) heap.after(this.#process.random.between(0, 2 * plan.chunkGapMs), () => this.#ask())
      else this.#ask()
      this.#watch(number)
    })
  }

  async return(): Promise<IteratorResult<v1.SnapshotChunk>> {
    this.#end()
    return { done: true, value: undefined }
  }

  #ask(): void {
    const { number } = this.#process.machine
    this.#world.network.sendOnce(number, machineOf(this.#from), (there) => {
      if (there.id !== this.#from || !there.store || this.#isOver) return
      const chunks = (this.#sender?.process === there && this.#sender.chunks) || this.#begin(there)
      if (!chunks) return
      chunks.next().then(
        ({ done, value }) => this.#answer(there, done ? { done: true, value: undefined } : value),
        (thrown: unknown) => this.#answer(there, thrown),
      )
    })
  }

  #begin(there: Process): AsyncIterator<v1.SnapshotChunk.$Properties> | null {
    // The process that sent the earlier chunks has been replaced.
    if (this.#sender || !there.store) return null
    const request = v1.PullSnapshotRequest.decode(this.#request)
    try {
      const chunks = there.store.sendSnapshot(request, rangeIdFromBytes(request.range))[Symbol.asyncIterator]()
      this.#sender = { process: there, chunks }
      this.#delegated = watchDelegatedCopy(this.#world, there.store.range(rangeIdFromBytes(request.range)))
      return chunks
    } catch (thrown) {
      this.#answer(there, thrown)
      return null
    }
  }

  #answer(there: Process, answer: unknown): void {
    if (answer instanceof Error && !(answer instanceof KvError)) throw answer
    if (!there.effect()) return
    const bytes =
      answer instanceof KvError || isDone(answer)
        ? null
        : v1.SnapshotChunk.encode(answer as v1.SnapshotChunk.$Properties).finish()
    this.#world.network.sendOnce(there.machine.number, this.#process.machine.number, (here) => {
      if (here !== this.#process) return
      if (bytes && (answer as v1.SnapshotChunk.$Properties).last) this.#delegated?.completed()
      if (bytes) this.#waiting?.({ done: false, value: v1.SnapshotChunk.decode(bytes) as v1.SnapshotChunk })
      else if (answer instanceof KvError) this.#waiting?.(answer)
      else this.#waiting?.({ done: true, value: undefined })
    })
  }

  /** Both sides detect a dead connection after a delay. */
  #watch(number: number): void {
    this.#world.heap.after(4 * this.#world.plan.raft.electionTimeoutMs, () => {
      if (this.#isOver || this.#asked !== number || !this.#waiting) {
        if (!this.#process.isAlive) this.#end()
        return
      }
      this.#world.coverage.add('snapshotBroken')
      if (this.#delegated) this.#world.coverage.add('delegatedCopyBroken')
      this.#end()
      const waiting = this.#waiting
      this.#process.enter(() => waiting(new KvError('OutcomeUnknown', 'the snapshot stream broke')))
    })
  }

  #end(): void {
    if (this.#isOver) return
    this.#isOver = true
    const sender = this.#sender
    sender?.process.later(this.#world.plan.latencyMs, () => void sender.chunks.return?.().catch(() => {}))
  }
}

const isDone = (answer: unknown): boolean => (answer as IteratorResult<unknown>).done === true

/** Notifies each process of lost and restarted peers. */
export class Connections {
  readonly #world: World
  readonly #prng: Prng
  /** By 'from>to': the process that `from` is connected to. */
  readonly #known = new Map<string, { readonly process: Process; readonly to: Process | null }>()

  constructor(world: World, prng: Prng) {
    this.#world = world
    this.#prng = prng
  }

  begin(): void {
    this.#world.heap.after(this.#world.plan.raft.electionTimeoutMs, () => {
      this.#checkAll()
      this.begin()
    })
  }

  /** A process has ended, and its machine resets the connections to it. */
  died(number: number): void {
    for (const { number: other } of this.#world.machines) {
      if (other !== number) this.#world.heap.after(this.#prng.between(0, 5), () => this.#check(other, number))
    }
  }

  /** Resets a healthy connection. */
  reset(from: number, to: number): void {
    const here = this.#world.machines[from]?.up
    const there = this.#world.machines[to]
    if (!here || !there) return
    this.#known.delete(`${from}>${to}`)
    here.enter(() => here.store?.peerDown(there.store))
  }

  #checkAll(): void {
    for (const { number: from } of this.#world.machines) {
      for (const { number: to } of this.#world.machines) if (from !== to) this.#check(from, to)
    }
  }

  #check(from: number, to: number): void {
    const { network, machines, trace } = this.#world
    const here = machines[from]?.up
    if (!here) return
    const there = machines[to]?.up
    const isConnected = there && !network.isCut(from, to) && !network.isCut(to, from)
    const name = `${from}>${to}`
    const known = this.#known.get(name)
    const before = known?.process === here ? known.to : null
    const now = isConnected ? there : null
    if (now === before) return
    this.#known.set(name, { process: here, to: now })
    if (before) {
      trace.add('peerDown', from, shortStore(before.id))
      here.enter(() => here.store?.peerDown(before.id))
    }
    if (!now) return
    trace.add('peerUp', from, shortStore(now.id))
    here.enter(() => here.store?.peerUp(now.id))
  }
}
