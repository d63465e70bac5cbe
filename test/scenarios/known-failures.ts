/** The faults that the scenarios show and that are not fixed yet. A fix removes its entry. */
import type { KnownFailure } from './judge.ts'

export const knownFailures: readonly KnownFailure[] = [
  {
    fault: 'On a long link, heartbeats wait behind a large write, which deposes the leader.',
    rows: ['regions/150ms/values', 'regions/150ms/import'],
    excuses: [
      /^the leader was deposed$/,
      /^(?:a put of|a small put|the import).*(?:OutcomeUnknown|OUTCOME_UNKNOWN|TryLater|TRY_LATER)/,
    ],
  },
]
