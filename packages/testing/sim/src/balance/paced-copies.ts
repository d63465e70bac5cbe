/**
 * The copies of a model cluster. They are paced as a store paces its snapshots (snapshot-pace.ts), and take CPU time from the requests.
 * A new replica first receives the data, and then replays the writes that were made meanwhile. If a range gains several, the first
 * gets its copy from the least busy member, and then sends the others theirs.
 */
import { logBytesMaxOf } from '@base-kv/range'
import type { ModelRange } from '@base-kv/test-kit'
import { FOLLOWER_SHARE, type NodeSize, type Requests } from './cpu-model.ts'

const MIB = 1_048_576
/** The defaults of `storage.copyBytesPerSecond` and `storage.repairBytesPerSecond`, and the rate of an idle node. */
const BYTES_PER_SECOND = { usual: 32 * MIB, urgent: 40 * MIB, idle: 128 * MIB }
/** Once other work takes `idleCores`, copies get this rate, and lose `slope` times the share of a core that it takes beyond that. */
const THROTTLE = { bytesPerSecond: 40 * MIB, idleCores: 0.06, slope: 13 }
/** Of the main thread. It was measured on the sender, and is assumed for the receiver. */
const CORE_SECONDS_PER_BYTE = 0.013 / MIB
/** What the leader pays for sending old entries, as a share of what the follower pays for replaying them. */
const REPLAY_SEND_SHARE = 1 / 6
const LOG_BYTES_PER_WRITE = 150
/** A small range keeps a log of twice its size, but at least this much. */
const LOG_BYTES_MIN = 32 * MIB
/** Members whose CPU usage differs by less than this are equally busy. */
const SAME_USAGE = 0.15
const CPU_SHARE_MAX = 0.9

export interface PacedCopiesDeps {
  isLive(node: number): boolean
  /** The share of the node's CPU time that requests take when no copy competes with them. */
  usageOf(node: number): number
  /** The writes that clients get through at the moment. */
  writesOf(range: ModelRange): Requests
}

interface Copy {
  readonly range: ModelRange
  readonly term: number
  readonly receiver: number
  readonly isRepair: boolean
  readonly onEnd: (receiver: number) => void
  readonly sender: number
  leftBytes: number
  /** The writes since the copy began: their size, and the work of those that the receiver has yet to replay. */
  logBytes: number
  backlog: number
}

/** One of a node's two throttles. */
interface Budget {
  leftBytesPerSecond: number
  /** Those whose rate is not known yet. */
  readonly copies: Set<Copy>
}

export class PacedCopies {
  /** The share of each node's CPU time that the copies took in the last step. */
  usage: ReadonlyMap<number, number> = new Map()
  readonly #size: NodeSize
  readonly #deps: PacedCopiesDeps
  readonly #copies = new Set<Copy>()

  constructor(size: NodeSize, deps: PacedCopiesDeps) {
    this.#size = size
    this.#deps = deps
  }

  get count(): number {
    return this.#copies.size
  }

  /** @param onEnd is called for each receiver, also if it or its sender has died, or the range's leader has changed */
  start(range: ModelRange, receivers: readonly number[], onEnd: Copy['onEnd']): void {
    const { voters, target, term, size } = range
    const isRepair = voters.filter((n) => this.#deps.isLive(n)).length < (target?.voters.length ?? 0)
    const add = (sender: number, receiver: number, then: Copy['onEnd']): void => {
      const progress = { leftBytes: size, logBytes: 0, backlog: 0 }
      this.#copies.add({ range, term, sender, receiver, isRepair, onEnd: then, ...progress })
    }
    const [first, ...others] = receivers as [number, ...number[]]
    add(this.#sourceOf(range), first, () => {
      onEnd(first)
      for (const receiver of others) add(first, receiver, onEnd)
    })
  }

  /** Of equally busy voters, the one that follows the leader in the order of their IDs. */
  #sourceOf({ voters, leader }: ModelRange): number {
    const live = voters.filter((n) => this.#deps.isLive(n)).sort((a, b) => a - b)
    const usageOf = (n: number): number => this.#deps.usageOf(n) + (this.usage.get(n) ?? 0)
    const least = Math.min(...live.map(usageOf))
    const idlest = live.filter((n) => usageOf(n) < least + SAME_USAGE)
    return idlest.find((n) => n > leader) ?? idlest[0] ?? leader
  }

  pass(seconds: number): void {
    const usage = new Map<number, number>()
    const charge = (node: number, share: number): void =>
      void usage.set(node, Math.min(CPU_SHARE_MAX, (usage.get(node) ?? 0) + share))
    const { cores, capacity } = this.#size
    for (const copy of this.#copies) {
      const { keysPerSecond, work } = this.#deps.writesOf(copy.range)
      copy.logBytes += seconds * keysPerSecond * LOG_BYTES_PER_WRITE
      copy.backlog += seconds * work * FOLLOWER_SHARE
    }
    const replaying = [...this.#copies].filter(({ leftBytes }) => leftBytes === 0)
    for (const [copy, bytesPerSecond] of this.#rates()) {
      const bytes = Math.min(copy.leftBytes, seconds * bytesPerSecond)
      copy.leftBytes -= bytes
      for (const node of [copy.sender, copy.receiver]) charge(node, (bytes * CORE_SECONDS_PER_BYTE) / seconds / cores)
    }
    for (const copy of replaying) {
      const own = replaying.filter(({ receiver }) => receiver === copy.receiver).length
      const work = Math.min(copy.backlog, (seconds * capacity * this.#availableOn(copy.receiver)) / own)
      copy.backlog -= work
      charge(copy.receiver, work / seconds / capacity)
      charge(copy.range.leader, (REPLAY_SEND_SHARE * work) / seconds / capacity)
    }
    this.usage = usage
    for (const copy of this.#copies) {
      const isAborted =
        copy.range.term !== copy.term || ![copy.sender, copy.receiver].every((n) => this.#deps.isLive(n))
      if (!isAborted && copy.leftBytes + copy.backlog > 0) continue
      this.#copies.delete(copy)
      copy.onEnd(copy.receiver)
    }
  }

  /** In bytes per second. The copies of a throttle share it equally, and take what others cannot use. */
  #rates(): Map<Copy, number> {
    const budgets = new Map<string, Budget>()
    for (const copy of this.#copies) {
      if (copy.leftBytes === 0) continue
      const kind = copy.isRepair || copy.logBytes > keptLogBytes(copy.range.size) / 2 ? 'urgent' : 'usual'
      for (const node of [copy.sender, copy.receiver]) {
        const key = `${node} ${kind}`
        if (!budgets.has(key)) budgets.set(key, { leftBytesPerSecond: this.#limitOf(node, kind), copies: new Set() })
        budgets.get(key)?.copies.add(copy)
      }
    }
    const rates = new Map<Copy, number>()
    const shareOf = ({ leftBytesPerSecond, copies }: Budget): number => leftBytesPerSecond / copies.size
    for (;;) {
      const open = [...budgets.values()].filter(({ copies }) => copies.size > 0)
      const [tightest] = open.toSorted((a, b) => shareOf(a) - shareOf(b))
      if (tightest === undefined) return rates
      const rate = shareOf(tightest)
      for (const copy of tightest.copies) {
        rates.set(copy, rate)
        for (const budget of open) if (budget.copies.delete(copy)) budget.leftBytesPerSecond -= rate
      }
    }
  }

  #limitOf(node: number, kind: 'usual' | 'urgent'): number {
    const { cores } = this.#size
    const throttled = throttleOf(cores * this.#deps.usageOf(node), kind)
    return Math.min(throttled, (cores * this.#availableOn(node)) / CORE_SECONDS_PER_BYTE)
  }

  /** Where a copy and the requests both want more CPU time than there is, each gets half. */
  #availableOn(node: number): number {
    return 1 - this.#deps.usageOf(node) / 2
  }
}

const keptLogBytes = (dataBytes: number): number =>
  Math.min(logBytesMaxOf(dataBytes), Math.max(LOG_BYTES_MIN, 2 * dataBytes))

/**
 * The bytes per second that a store's throttle admits.
 * @param busyCores the CPU time of the main thread's other work
 */
function throttleOf(busyCores: number, kind: 'usual' | 'urgent'): number {
  const share = 1 - THROTTLE.slope * (busyCores - THROTTLE.idleCores)
  return share >= 1 ? BYTES_PER_SECOND.idle : Math.max(share * THROTTLE.bytesPerSecond, BYTES_PER_SECOND[kind])
}
