/** The faults that the scenarios show and that are not fixed yet. A fix removes its entry. */
import type { KnownFailure } from './judge.ts'

const rowsOf = (sizes: readonly string[], steps: readonly string[]): string[] =>
  sizes.flatMap((size) => steps.map((step) => `growth/${size}/${step}`))

export const knownFailures: readonly KnownFailure[] = [
  {
    fault: 'with few requests in flight, the balancers split for new nodes although the extra rounds cost more',
    rows: rowsOf(['13MB', '400MB', '2GiB'], ['64/3-to-4', '64/6-to-9']),
    excuses: ['rateMin'],
  },
  {
    fault: 'two ranges that split for nine nodes can leave parts that are not adjacent, and so cannot merge',
    rows: rowsOf(['13MB', '400MB', '2GiB', '50GiB'], ['512/6-to-9']),
    excuses: ['rateMin'],
    isRare: true,
  },
  {
    fault: 'half of 50 GiB takes over half an hour to move, because the first new replica sends two copies within one limit',
    rows: ['growth/doubling/50GiB/3-to-6/mean'],
    excuses: ['slowestMsMax'],
  },
]
