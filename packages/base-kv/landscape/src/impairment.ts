/**
 * The one definition of a voter that can commit, shared by the health model, node lifecycle commands and the balancers.
 * It rests on what the voter was seen to do, not on causes: sync its log, acknowledge entries and apply them.
 * docs/internals/health.md describes how the evidence is collected.
 */
import { formatDuration, formatSize } from '@base-kv/base'

export const impairmentLimits = {
  /** Syncs that take this long are slow. */
  slowSyncMs: 500,
  /** A disk that completes no sync in this time is stalled. It is also a client's default timeout. */
  stalledMs: 5_000,
  /** A store whose sync takes this long loses its replicas. */
  hungMs: 30_000,
  /** How long an entry may wait to be acknowledged or applied, beyond the two syncs that it may have to wait for. */
  lagMs: 2_000,
  /** Lag is measured up to this time. */
  lagMsMax: 16_000,
  /** Committed bytes that a voter may lack. */
  lagBytes: 16 * 1024 * 1024,
  /** A store whose compaction allows fewer bytes per second is in deep debt. */
  writeLimitBytesPerSecond: 2 * 1024 * 1024,
} as const

export interface Impairment {
  /**
   * - `slowDisk`: the voter commits, but slowly, because of its syncs or its compaction debt.
   * - `stalled`: it does not sync or acknowledge entries, so a quorum that needs it accepts no writes, or soon may not.
   * - `lagging`: it has entries to receive or apply first.
   */
  readonly kind: 'slowDisk' | 'stalled' | 'lagging'
  /** Completes a sentence that begins with the node's name. */
  readonly symptom: string
  /**
   * Set if only a flush or read of the voter's applied data is stalled. The voter then still acknowledges entries, but can
   * install no snapshot.
   */
  readonly isLogWorking?: true
}

/** The fields that descriptors have both on the wire and decoded. */
type Optional<Fields> = { readonly [Key in keyof Fields]?: Fields[Key] | null }
type DiskStatistics = Optional<Record<'disk.syncMs' | 'disk.logStalledMs' | 'disk.writeLimit', number>>
type StoreEvidence = Optional<{ id: string; statistics: DiskStatistics }>
type ReplicaEvidence = Optional<{
  applyLagMs: number
  lags: readonly Optional<{ store: string; ms: number; bytes: number }>[]
}>

/** What keeps all voters on this store from committing promptly, if anything. */
export function diskImpairment(store: StoreEvidence): Impairment | null {
  const syncMs = syncMsOf(store)
  if (syncMs < impairmentLimits.slowSyncMs) return debtImpairment(store)
  const isLogWorking = (store.statistics?.['disk.logStalledMs'] ?? Infinity) < impairmentLimits.lagMs
  const evidence = `${isLogWorking ? 'a read or write of its data' : 'a sync'} takes ${showTime(syncMs)} or more`
  if (syncMs < impairmentLimits.stalledMs) return { kind: 'slowDisk', symptom: `has a slow disk: ${evidence}` }
  return { kind: 'stalled', symptom: `has a stalled disk: ${evidence}`, ...(isLogWorking && { isLogWorking }) }
}

/** The part of `diskImpairment` that Raft does not see in the sync times. */
export function debtImpairment({ statistics }: StoreEvidence): Impairment | null {
  const bytesPerSecond = statistics?.['disk.writeLimit']
  if (!bytesPerSecond) return null
  return { kind: 'slowDisk', symptom: `has a large compaction backlog: it takes only ${formatSize(bytesPerSecond)}/s` }
}

/**
 * What keeps one voter from committing promptly, if anything.
 * @param replica the voter's descriptor of the range
 * @param leader the leader's
 */
export function voterImpairment(
  store: StoreEvidence,
  replica: ReplicaEvidence,
  leader: ReplicaEvidence,
): Impairment | null {
  const disk = diskImpairment(store)
  if (disk?.kind === 'stalled') return disk
  const limitMs = impairmentLimits.lagMs + (disk ? 2 * syncMsOf(store) : 0)
  const lag = leader.lags?.find((one) => one.store === store.id)
  const lagMs = lag?.ms ?? 0
  const lagBytes = lag?.bytes ?? 0
  if (lagMs >= limitMs) {
    const kind = lagMs >= impairmentLimits.stalledMs ? 'stalled' : 'lagging'
    return { kind, symptom: `lags: it has not acknowledged entries that are over ${showTime(lagMs)} old` }
  }
  if (lagBytes >= impairmentLimits.lagBytes)
    return { kind: 'lagging', symptom: `lags: it lacks over ${formatSize(lagBytes)} of the log` }
  const isBehind = (replica.applyLagMs ?? 0) >= limitMs
  return isBehind ? { kind: 'lagging', symptom: 'lags: it has not applied the committed entries' } : disk
}

/** The stores that have a slow link to most others. None if that is true of half of them, as no better ones exist then. */
export function poorlyLinked(stores: readonly Optional<{ id: string; slowLinks: readonly string[] }>[]): Set<string> {
  const peers = new Map<string, Set<string>>()
  const add = (from: string, to: string): void => void peers.getOrInsertComputed(from, () => new Set()).add(to)
  for (const { id, slowLinks } of stores) {
    for (const peer of slowLinks ?? []) {
      add(id ?? '', peer)
      add(peer, id ?? '')
    }
  }
  const poor = [...peers].flatMap(([id, { size }]) => (2 * size > stores.length - 1 ? id : []))
  return new Set(2 * poor.length < stores.length ? poor : [])
}

const syncMsOf = ({ statistics }: StoreEvidence): number => statistics?.['disk.syncMs'] ?? 0

/** Rounds down to a tenth of a second, because the symptoms give lower bounds. */
const showTime = (ms: number): string => formatDuration(100 * Math.floor(ms / 100))
