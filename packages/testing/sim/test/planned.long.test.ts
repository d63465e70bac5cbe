import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

/** The simulator's README describes these. Wrong results are never excused. */
const KNOWN_FAILURES = [
  /soon after a merge: .*(?:TryLater|OutcomeUnknown|DeadlineExceeded)/,
  /^after (?:restart|upgrade): grpc txn: OutcomeUnknown/,
  /^after (?:restart|upgrade): (?:http|library) .*OutcomeUnknown.*no response within/,
]

test('planned changes fail no call, except in the known ways', async () => {
  const { out } = await sim('--planned', '--seeds', '8', '--json')
  const { violations, ...sums } = JSON.parse(out) as { readonly violations: readonly { readonly message: string }[] }
  expect(sums).toMatchObject({ seeds: 8 })
  const failures = violations.flatMap(({ message }) => message.split('\n'))
  expect(failures.filter((failure) => !KNOWN_FAILURES.some((known) => known.test(failure)))).toEqual([])
}, 900_000)
