/** A simulated operator: splits ranges and moves replicas and leaders at random, and replaces lost stores. */
import { contains, KvError, type RangeId, type StoreId } from '@base-kv/base'
import type { Range } from '@base-kv/range'
import type { Prng } from '../prng.ts'
import type { KeyBook } from './key-book.ts'
import type { Machine } from './machine.ts'
import { shortStore } from './store-names.ts'
import type { World } from './world.ts'

interface Led {
  readonly machine: Machine
  readonly range: Range
}

export class Operator {
  readonly #world: World
  readonly #prng: Prng
  readonly #book: KeyBook
  #isStopped = false

  constructor(world: World, prng: Prng, book: KeyBook) {
    this.#world = world
    this.#prng = prng
    this.#book = book
  }

  begin(): void {
    const { faults, manageGapMs } = this.#world.plan
    if (faults.has('split')) this.#repeat(manageGapMs, () => this.#split())
    if (faults.has('merge')) this.#repeat(manageGapMs, () => this.#merge())
    if (faults.has('move')) this.#repeat(manageGapMs, () => this.#move())
    if (faults.has('transfer')) this.#repeat(manageGapMs, () => this.#transfer())
    this.#repeatFor(this.#world.plan.raft.electionTimeoutMs * 4, () => {
      this.#recover()
      this.#replaceDead()
    })
  }

  /** Stops random changes. Lost stores are still replaced. */
  stop(): void {
    this.#isStopped = true
  }

  /** Whether there are `count` ranges. If not, starts another split. */
  hasSplitInto(count: number): boolean {
    if (this.#led().length >= count) return true
    this.#split()
    return false
  }

  #repeat(gapMs: number, act: () => void): void {
    this.#world.heap.after(this.#prng.gap(gapMs), () => {
      if (this.#isStopped) return
      act()
      this.#repeat(gapMs, act)
    })
  }

  #repeatFor(gapMs: number, act: () => void): void {
    this.#world.heap.after(gapMs, () => {
      act()
      this.#repeatFor(gapMs, act)
    })
  }

  /** The replicas that claim to lead. */
  #led(): Led[] {
    return this.#world.machines.flatMap((machine) =>
      [...(machine.up?.store?.ranges ?? [])].flatMap((range) => (range.isLeader ? [{ machine, range }] : [])),
    )
  }

  #any(): Led | undefined {
    // A stalled leader is left to `#growOut`: a change of leader would persist its commit index.
    const led = this.#led().filter(({ machine }) => !machine.isDataStalled)
    return led.length > 0 ? this.#prng.pick(led) : undefined
  }

  #split(): void {
    const one = this.#any()
    if (!one || this.#led().length >= this.#world.plan.rangesMax) return
    // Occasionally two concurrent calls.
    for (let left = this.#prng.chance(0.2) ? 2 : 1; left > 0; left--) this.#splitAnywhere(one)
  }

  #splitAnywhere({ range, machine }: Led): void {
    const key = Buffer.from(
      this.#prng.chance(0.8) ? this.#book.key(this.#prng.below(this.#book.count)) : `k${this.#prng.below(99)}`,
    )
    if (!range.boundary || !contains(range.boundary, key)) return
    // Occasionally use a stale range version.
    const ver = this.#prng.chance(0.1)
      ? { high: range.ver.high, low: Math.max(0, range.ver.low + this.#prng.integer(-1, 1)) }
      : undefined
    this.#world.coverage.add('split')
    this.#execute(machine, `split ${range.id} ${key.toString()}`, range.admin.split(key, ver), () => {
      this.#world.coverage.add('splitDone')
      if (machine.isDataStalled) this.#growOut({ range, machine })
    })
  }

  /** Gives the other stores a majority of a range whose split is not on its leader's disk, and later removes that leader. */
  #growOut({ range, machine }: Led): void {
    const { machines, heap, plan } = this.#world
    const all = machines.map(({ store }) => store)
    const others = all.filter((store) => store !== machine.store)
    this.#change({ range, machine }, all, [])
    for (let timeouts = 1; timeouts <= 5; timeouts++) {
      heap.after(machine.dataStalledUntilMs - heap.now + timeouts * plan.raft.electionTimeoutMs, () => {
        const next = this.#led().find((one) => one.range.id === range.id)
        if (next && !this.#isStopped) this.#change(next, others, [])
      })
    }
  }

  /** Splits the range, or lets it absorb its neighbour. */
  reshape(id: RangeId): void {
    const one = this.#led().find(({ range }) => range.id === id)
    if (!one || this.#isStopped) return
    if (one.range.boundary?.end && this.#prng.chance(0.7)) this.#merge(one)
    else if (this.#led().length < this.#world.plan.rangesMax) this.#splitAnywhere(one)
  }

  #merge(one = this.#any()): void {
    const end = one?.range.boundary?.end
    const store = one?.machine.up?.store
    const right = end && store?.rangeOf(end)
    if (!one || !store || !right) return
    const { config } = one.range.describe()
    const other = this.#led().find(({ range }) => range.id === right.id)
    const there = other?.range.describe().config
    const isAlike =
      there &&
      config.voters.toSorted().join() === there.voters.toSorted().join() &&
      config.learners.toSorted().join() === there.learners.toSorted().join()
    if (other && !isAlike && this.#prng.chance(0.7)) {
      this.#change(other, config.voters, config.learners, () => this.#join(one, right.id))
      return
    }
    this.#join(one, right.id)
  }

  #join({ machine, range }: Led, right: RangeId): void {
    const store = machine.up?.store
    if (store?.range(range.id) !== range) return
    this.#world.coverage.add('merge')
    this.#execute(
      machine,
      `merge ${range.id} ${right}`,
      store.merge(range, right),
      () => this.#world.coverage.add('mergeDone'),
      () => this.#world.coverage.add('mergeCancelled'),
    )
  }

  #move(): void {
    const one = this.#any()
    if (!one) return
    const { range, machine } = one
    const order = this.#prng.shuffled(this.#world.machines.map(({ store }) => store))
    const count = Math.min(order.length, this.#prng.pick([1, 2, 3, 3, 3, 3, 5]))
    const voters = order.slice(0, count)
    const learners = order.slice(count).filter(() => this.#prng.chance(0.2))
    this.#world.coverage.add('move')
    this.#change({ range, machine }, voters, learners)
  }

  #change(
    { range, machine }: Led,
    voters: readonly StoreId[],
    learners: readonly StoreId[],
    then: () => void = () => {},
  ): void {
    const what = `members ${range.id} ${voters.map(shortStore).join(',')}+${learners.map(shortStore).join(',')}`
    this.#execute(machine, what, range.admin.changeReplicas({ voters, learners }), () => {
      this.#world.coverage.add('moveDone')
      then()
    })
  }

  #transfer(): void {
    const one = this.#any()
    if (!one) return
    const target = this.#prng.pick(this.#world.machines).store
    this.#world.coverage.add('transfer')
    try {
      one.range.admin.transferLeader(target)
      this.#world.trace.add('transfer', one.machine.number, one.range.id, shortStore(target))
    } catch (thrown) {
      if (!(thrown instanceof KvError)) throw thrown
    }
  }

  /** Replaces stores whose disk was wiped, since they never return. */
  #replaceDead(): void {
    const dead = new Set(this.#world.machines.flatMap((machine) => machine.dead))
    if (dead.size === 0) return
    for (const one of this.#led()) {
      const { config } = one.range.describe()
      if (config.nextVoters.length > 0) continue
      if (![...config.voters, ...config.learners].some((store) => dead.has(store))) continue
      const learners = config.learners.filter((store) => !dead.has(store))
      const voters = config.voters.filter((store) => !dead.has(store))
      const free = this.#world.machines
        .map(({ store }) => store)
        .filter((store) => !voters.includes(store) && !learners.includes(store))
      const heir = this.#prng.shuffled(free)[0]
      if (heir && voters.length < config.voters.length) voters.push(heir)
      this.#world.coverage.add('storeReplaced')
      this.#change(one, voters, learners)
    }
  }

  /** Recovers a range that has permanently lost its quorum from the surviving replica. */
  #recover(): void {
    const dead = new Set(this.#world.machines.flatMap((machine) => machine.dead))
    if (dead.size === 0) return
    const isLost = (voters: readonly StoreId[]) => 2 * voters.filter((store) => dead.has(store)).length >= voters.length
    const survivors = new Map<RangeId, Machine[]>()
    for (const machine of this.#world.machines) {
      const store = machine.up?.store
      for (const { id, config, leader, lastIndex } of store?.describe().ranges ?? []) {
        if (!store || (leader !== null && !dead.has(leader)) || lastIndex === 0) continue
        if (
          config.voters.length === 0 ||
          !(isLost(config.voters) || (config.nextVoters.length > 0 && isLost(config.nextVoters)))
        )
          continue
        if (survivors.has(id)) survivors.get(id)?.push(machine)
        else this.#recoverFrom(id, machine, survivors.getOrInsert(id, []))
      }
    }
  }

  /** Asks another survivor only after a refusal, because two recoveries at once would give two ranges with the same keys. */
  #recoverFrom(id: RangeId, machine: Machine, others: Machine[]): void {
    const askNext = (): void => {
      const next = others.shift()
      if (next) this.#recoverFrom(id, next, others)
    }
    const store = machine.up?.store
    if (!store) return askNext()
    this.#execute(
      machine,
      `recover ${id}`,
      store.recover(id),
      () => this.#world.coverage.add('rangeRecovered'),
      askNext,
    )
  }

  #execute(
    machine: Machine,
    what: string,
    work: Promise<unknown>,
    done: () => void,
    refused: () => void = () => {},
  ): void {
    const { trace } = this.#world
    trace.add('manage', machine.number, what)
    work.then(
      () => {
        trace.add('managed', machine.number, what)
        done()
      },
      (thrown: unknown) => {
        if (!(thrown instanceof KvError)) throw thrown
        trace.add('managed', machine.number, what, thrown.code, thrown.message)
        refused()
      },
    )
  }
}
