/** The faults that the scenarios show and that are not fixed yet. A fix removes its entry. */
import type { KnownFailure } from './judge.ts'

export const knownFailures: readonly KnownFailure[] = [
  {
    fault:
      'half of 50 GiB takes over half an hour to move, because the first new replica sends two copies within one limit',
    rows: ['growth/doubling/50GiB/3-to-6/mean'],
    excuses: ['slowestMsMax'],
  },
]
