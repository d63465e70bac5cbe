/** The faults that the scenarios show and that are not fixed yet. A fix removes its entry. */
import type { KnownFailure } from './judge.ts'

export const knownFailures: readonly KnownFailure[] = [
  {
    fault: 'A merged range cannot deduplicate the retries of writes that were in flight during the merge.',
    rows: ['planned/merges-on-slow-nodes'],
    excuses: [/older than the range's deduplication window/],
  },
  {
    fault: 'A merge copies a whole request table at once, which blocks a slow node until its leader is deposed.',
    rows: ['planned/merges-on-slow-nodes'],
    excuses: [/TryLater|OutcomeUnknown|DeadlineExceeded/],
  },
  {
    fault: 'A unary write with an idempotency key is refused instead of delayed while its range is merged.',
    rows: ['planned/merges'],
    excuses: [/^grpc \w+ with an idempotency key: TryLater/],
    isRare: true,
  },
  {
    fault: 'On a long link, heartbeats wait behind a large write, which deposes the leader.',
    rows: ['regions/150ms/values', 'regions/150ms/import'],
    excuses: [
      /^the leader was deposed$/,
      /^(?:a put of|a small put|the import).*(?:OutcomeUnknown|OUTCOME_UNKNOWN|TryLater|TRY_LATER)/,
    ],
  },
  {
    fault: '`cluster recover` reports a failure after 30 s, while the survivor is still verifying its tables.',
    rows: ['bad-day/recovery'],
    excuses: [/^cluster recover: .*did not answer within/],
  },
]
