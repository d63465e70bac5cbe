import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

/** A merge still fails calls in flight, as test/scenarios/known-failures.ts records. Wrong results are not excused. */
const KNOWN_FAILURE = /soon after a merge: .*(?:TryLater|OutcomeUnknown|DeadlineExceeded)/

test('planned changes fail no call, except near a merge', async () => {
  const { out } = await sim('--planned', '--seeds', '8', '--json')
  const { violations, ...sums } = JSON.parse(out) as { readonly violations: readonly { readonly message: string }[] }
  expect(sums).toMatchObject({ seeds: 8 })
  const failures = violations.flatMap(({ message }) => message.split('\n'))
  expect(failures.filter((failure) => !KNOWN_FAILURE.test(failure))).toEqual([])
}, 900_000)
