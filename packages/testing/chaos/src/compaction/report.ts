/** What a run of the compaction profile exercised, and whether that was enough. */
import type { WorkloadCounts } from './workload.ts'

/** Levels 0, 1 and 2 are three levels. */
const DEEPEST_LEVEL_MIN = 2

export interface Coverage extends Readonly<WorkloadCounts> {
  /** Observed changes of a range's voters, whether the nemesis or a balancer asked for them. */
  readonly moves: number
  /** Consistency checks in which all replicas took part and agreed. */
  readonly checks: number
  readonly kills: number
  /** By node name: the deepest level that a compaction wrote to. */
  readonly levels: ReadonlyMap<string, number>
}

export const describeWorkload = (counts: WorkloadCounts): string =>
  `${counts.puts} puts (${Math.round(counts.bytes / 2 ** 20)} MiB), ${counts.deletes} deletes, ` +
  `${counts.unknownWrites} with unknown outcome, ${counts.rejectedWrites} refused; ` +
  `${counts.reads} gets, ${counts.replicaReads} replica gets, ${counts.scans} scans`

export const describeCoverage = (coverage: Coverage): string[] => [
  describeWorkload(coverage),
  `${coverage.backups} backups verified (${coverage.failedBackups} did not complete), ${coverage.moves} replica moves, ` +
    `${coverage.checks} consistency checks, ${coverage.kills} kills`,
  `deepest LevelDB level compacted into: ${[...coverage.levels].map(([node, level]) => `${node} ${level}`).join(', ')}`,
]

/** The reasons why the run is inconclusive; empty if it is not. */
export function coverageGaps({ backups, moves, checks, replicaReads, levels }: Coverage): string[] {
  const shallow = [...levels].filter(([, level]) => level < DEEPEST_LEVEL_MIN).map(([node]) => node)
  return [
    ...(backups === 0 ? ['no backup completed'] : []),
    ...(moves === 0 ? ['no replica move completed'] : []),
    ...(checks === 0 ? ['no consistency check completed'] : []),
    ...(replicaReads === 0 ? ['no replica was read during the run'] : []),
    // Which ranges a node holds is partly chance, and a few small ones never fill its level 1.
    ...(shallow.length > 0 && 2 * shallow.length >= levels.size
      ? [`data compacted through fewer than three levels on ${shallow.join(', ')}`]
      : []),
  ]
}
