/** The faults that the scenarios show and that are not fixed yet. A fix removes its entry. */
import type { KnownFailure } from './judge.ts'

export const knownFailures: readonly KnownFailure[] = [
  {
    fault: 'a write in flight can end with an unknown outcome if the leadership moves during a merge',
    rows: ['planned/merges-on-slow-nodes'],
    excuses: [/OutcomeUnknown/],
    isRare: true,
  },
]
