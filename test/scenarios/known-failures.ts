/** The faults that the scenarios show and that are not fixed yet. A fix removes its entry. */
import type { KnownFailure } from './judge.ts'

export const knownFailures: readonly KnownFailure[] = [
  {
    fault: 'busy nodes copy too slowly by default to move half of 50 GiB in half an hour',
    rows: ['growth/doubling/50GiB/3-to-6/mean'],
    excuses: ['slowestMsMax'],
  },
]
