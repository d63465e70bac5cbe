/**
 * Measures how fast a snapshot fills an empty replica, what that costs concurrent writers, and how fast a lagging node catches
 * up. A replica is emptied as an operator would do it: its store is removed from the range and added again.
 */
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import { KEY_BYTES, keyAt } from './call-body.ts'
import type { OurSystem } from './our-cluster.ts'
import { cpuSeconds } from './process-stat.ts'
import { until } from './until.ts'

const VALUE_BYTES = 1_024
/** Random values, because the databases would compress repeated ones. */
const VALUES = Array.from({ length: 64 }, () => randomBytes(VALUE_BYTES))
const valueAt = (i: number): Buffer => VALUES[i % VALUES.length] as Buffer
const FILL_BYTES = 260e6
/** A pull under load is slow, so it uses less data. */
const FIRST_FILL_BYTES = 64e6
const FILL_BATCH = 128
const FILL_IN_FLIGHT = 16
const MISSED_IN_FLIGHT = 512
/** Concurrent puts during a pull and during catch-up. */
const LOAD_IN_FLIGHT = 64
/** Measured twice: before and after. */
const BASELINE_MS = 8_000
const MISSED_WRITES = 100_000
const CHANGE_WITHIN_MS = 120_000
const CATCH_UP_WITHIN_MS = 120_000
const POLL_MS = 100

interface LonePull {
  /** Keys and values of the range. */
  readonly bytes: number
  /** From the request to re-add the store until it is a voter, without load. */
  readonly pullSeconds: number
  readonly pullBytesPerSecond: number
  /** CPU time of all threads per 1e6 bytes. */
  readonly senderMsPerMb: number
  readonly receiverMsPerMb: number
}

interface LoadedPull {
  /** Under write load, until the snapshot is installed. */
  readonly loadedPullSeconds: number
  readonly loadedPullBytesPerSecond: number
  /** Puts per second without a pull (before and after, as the disk's work changes) and during one, with equally many voters. */
  readonly putsWithout: number
  readonly putsMeanwhile: number
}

export interface SnapshotResult extends LonePull, LoadedPull, CatchUp {
  /** The same for a range that lacks a voter. */
  readonly repair?: LoadedPull
}

interface CatchUp {
  /**
   * The writes that a paused node missed. It has caught up once it has applied what the leader had 100 ms earlier, under load.
   */
  readonly missedWrites: number
  readonly catchUpSeconds: number
  /** Puts per second while it catches up, and afterwards. */
  readonly putsDuringCatchUp: number
  readonly putsAfterCatchUp: number
}

interface Replica {
  readonly node: string
  readonly store: string
  readonly pid: number
  readonly leads: boolean
  readonly applied: number
}

export async function measureSnapshot(
  ours: OurSystem,
  { mark, say }: { readonly mark: string; readonly say: (line: string) => void },
): Promise<SnapshotResult> {
  const client = openClient({ endpoints: ours.endpoints, timeoutMs: 30_000 })
  try {
    return await new SnapshotSuite(client, mark, say).run()
  } finally {
    client.close()
  }
}

class SnapshotSuite {
  readonly #client: SnapshotClient
  readonly #mark: string
  readonly #say: (line: string) => void
  #keys = 0

  constructor(client: SnapshotClient, mark: string, say: (line: string) => void) {
    this.#client = client
    this.#mark = mark
    this.#say = say
  }

  async run(): Promise<SnapshotResult> {
    this.#say(`snapshot: ${FIRST_FILL_BYTES / 1e6} MB of pairs are written`)
    await this.#fill(FIRST_FILL_BYTES)
    const all = await this.#replicas()
    const leader = all.find(({ leads }) => leads)
    const away = all.find(({ leads }) => !leads)
    if (!leader || !away) throw new KvError('TryLater', 'base-kv has no leader or no follower')
    const others = all.filter(({ store }) => store !== away.store)
    await this.#setVoters(others)
    const loaded = await this.#pullUnderLoad(others, away, 'learner')
    const repair = await this.#pullUnderLoad(others, away, 'voter')
    const alone = await this.#pullAlone(all, { leader, away })
    return { ...alone, ...loaded, repair, ...(await this.#missAndCatchUp(away)) }
  }

  /** A learner is copied at the rate for balance, and a third voter at the rate for repair. */
  async #pullUnderLoad(others: readonly Replica[], away: Replica, role: 'learner' | 'voter'): Promise<LoadedPull> {
    const load = this.#load()
    const rest = () => load.during(() => sleep(BASELINE_MS))
    const before = await rest()
    const bytes = this.#bytes
    const isMember = role === 'voter' ? this.#setVoters([...others, away]) : this.#setVoters(others, [away])
    const meanwhile = await load.during(() => this.#hasData(away))
    await isMember
    await this.#setVoters(others)
    const after = await rest()
    await load.stop()
    this.#say(
      `snapshot: ${(bytes / 1e6 / meanwhile.seconds).toFixed(1)} MB/s to a ${role} under load, ${Math.round(before.perSecond)} ` +
        `puts/s before, ${Math.round(meanwhile.perSecond)} meanwhile, ${Math.round(after.perSecond)} after`,
    )
    return {
      loadedPullSeconds: meanwhile.seconds,
      loadedPullBytesPerSecond: bytes / meanwhile.seconds,
      putsWithout: (before.perSecond + after.perSecond) / 2,
      putsMeanwhile: meanwhile.perSecond,
    }
  }

  async #pullAlone(
    all: readonly Replica[],
    { leader, away }: { readonly leader: Replica; readonly away: Replica },
  ): Promise<LonePull> {
    await this.#fill(FILL_BYTES - this.#bytes)
    const bytes = this.#bytes
    const before = [cpuSeconds(leader.pid), cpuSeconds(away.pid)] as const
    const startMs = performance.now()
    await this.#setVoters(all)
    const pullSeconds = (performance.now() - startMs) / 1_000
    const senderMsPerMb = (1e9 * (cpuSeconds(leader.pid) - before[0])) / bytes
    const receiverMsPerMb = (1e9 * (cpuSeconds(away.pid) - before[1])) / bytes
    this.#say(
      `snapshot: ${(bytes / 1e6 / pullSeconds).toFixed(1)} MB/s without load, at ${senderMsPerMb.toFixed(0)} ms of CPU ` +
        `time a MB for the sender and ${receiverMsPerMb.toFixed(0)} for the receiver`,
    )
    return { bytes, pullSeconds, pullBytesPerSecond: bytes / pullSeconds, senderMsPerMb, receiverMsPerMb }
  }

  /** Resolves when these are the voters and the other stores have removed their replicas. */
  async #setVoters(voters: readonly Replica[], learners: readonly Replica[] = []): Promise<void> {
    const { rangeId } = await this.#range()
    await this.#client.changeReplicas({
      rangeId,
      voters: voters.map(({ store }) => store),
      learners: learners.map(({ store }) => store),
      timeoutMs: CHANGE_WITHIN_MS,
    })
    await until('those who were taken out are empty', CHANGE_WITHIN_MS, async () => {
      return (await this.#replicas()).length === voters.length + learners.length || undefined
    })
  }

  /** From then on it takes part in every write, at the normal cost of a replica. */
  async #hasData({ store }: Replica): Promise<void> {
    await until('the snapshot is in place', CHANGE_WITHIN_MS, async () => {
      return (await this.#replicas()).some((one) => one.store === store && one.applied > 0) || undefined
    })
  }

  async #missAndCatchUp(away: Replica): Promise<CatchUp> {
    process.kill(away.pid, 'SIGSTOP')
    try {
      await this.#putMany(MISSED_WRITES, MISSED_IN_FLIGHT)
    } finally {
      process.kill(away.pid, 'SIGCONT')
    }
    const load = this.#load()
    let leaderHad = Infinity
    const during = await load.during(() =>
      until('the node has caught up', CATCH_UP_WITHIN_MS, async () => {
        const replicas = await this.#replicas()
        const here = replicas.find(({ store }) => store === away.store)
        const leader = replicas.find(({ leads }) => leads)
        if (here && here.applied >= leaderHad) return true
        leaderHad = leader?.applied ?? Infinity
        await sleep(POLL_MS)
        return undefined
      }),
    )
    const after = await load.during(() => sleep(BASELINE_MS))
    await load.stop()
    return {
      missedWrites: MISSED_WRITES,
      catchUpSeconds: during.seconds,
      putsDuringCatchUp: during.perSecond,
      putsAfterCatchUp: after.perSecond,
    }
  }

  /** Starts writers that run until they are stopped. */
  #load() {
    let acknowledged = 0
    let stopped = false
    const writer = async () => {
      while (!stopped) {
        await this.#client.put(keyAt(this.#mark, this.#keys), valueAt(this.#keys++))
        acknowledged++
      }
    }
    const writers = Promise.all(Array.from({ length: LOAD_IN_FLIGHT }, writer))
    // The user of the load gets its failure. If it no longer awaits it, another error has occurred and takes precedence.
    writers.catch(() => {})
    return {
      during: async (work: () => Promise<unknown>) => {
        const from = acknowledged
        const startMs = performance.now()
        await Promise.race([work(), writers])
        const seconds = (performance.now() - startMs) / 1_000
        return { seconds, perSecond: (acknowledged - from) / seconds }
      },
      stop: async () => {
        stopped = true
        await writers
      },
    }
  }

  get #bytes(): number {
    return this.#keys * (VALUE_BYTES + KEY_BYTES)
  }

  async #fill(bytes: number): Promise<void> {
    const end = this.#keys + Math.max(0, Math.ceil(bytes / (VALUE_BYTES + KEY_BYTES)))
    const writer = async () => {
      while (this.#keys < end) {
        const batch = Array.from({ length: Math.min(FILL_BATCH, end - this.#keys) }, () => ({
          put: { key: keyAt(this.#mark, this.#keys), value: valueAt(this.#keys++) },
        }))
        await this.#client.batch(batch)
      }
    }
    await Promise.all(Array.from({ length: FILL_IN_FLIGHT }, writer))
  }

  async #putMany(count: number, inFlight: number): Promise<void> {
    const end = this.#keys + count
    const writer = async () => {
      while (this.#keys < end) await this.#client.put(keyAt(this.#mark, this.#keys), valueAt(this.#keys++))
    }
    await Promise.all(Array.from({ length: inFlight }, writer))
  }

  async #range() {
    const [range] = (await this.#client.describe({ timeoutMs: 2_000 })).ranges
    if (!range) throw new KvError('TryLater', 'base-kv has no range')
    return range
  }

  /** The replicas of the only range. */
  async #replicas(): Promise<Replica[]> {
    const { nodes } = await this.#client.describe({ timeoutMs: 2_000 })
    return nodes.flatMap(({ store }) => {
      const range = store?.ranges?.[0]
      if (!store?.id || !range) return []
      return {
        node: store.node ?? '',
        store: store.id,
        pid: store.pid ?? 0,
        leads: range.leader === store.id && range.role === 'Leader',
        applied: range.appliedIndex ?? 0,
      }
    })
  }
}
