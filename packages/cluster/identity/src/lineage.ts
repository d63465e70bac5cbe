/**
 * The history of starts of one data directory. Every start appends a random run ID, so a directory and its copy have
 * different histories from the moment either of them starts.
 */
export interface Lineage {
  /** Number of starts, including the current one. */
  readonly starts: number
  /** IDs of the most recent runs, oldest first. */
  readonly runs: readonly string[]
}

const RUNS_MAX = 32

export const emptyLineage: Lineage = { starts: 0, runs: [] }

/** Replaces an unreadable history. It counts one start per minute since 1970, so earlier runs are too old to be listed. */
export const lostLineage = (wallMs: number): Lineage => ({ starts: Math.floor(wallMs / 60_000), runs: [] })

export const withRun = ({ starts, runs }: Lineage, run: string): Lineage => ({
  starts: starts + 1,
  runs: [...runs, run].slice(-RUNS_MAX),
})

/** The part that a peer must remember. */
export const latestRun = ({ starts, runs }: Lineage): Lineage => ({ starts, runs: runs.slice(-1) })

/** Whether `lineage` includes the last run of `known`. True if that run is too old to be listed, as in a crash loop. */
export function descendsFrom(lineage: Lineage, known: Lineage): boolean {
  const startsSince = lineage.starts - known.starts
  if (startsSince < 0) return false
  return startsSince >= lineage.runs.length || lineage.runs.at(-1 - startsSince) === known.runs.at(-1)
}
