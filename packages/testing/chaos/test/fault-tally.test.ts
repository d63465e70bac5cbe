import { expect, test } from '@jest/globals'
import { describePlan, FaultTally } from '../src/fault-tally.ts'
import type { FaultKind } from '../src/schedule.ts'

const plan = (...kinds: FaultKind[]) => kinds.map((kind) => ({ kind, beginMs: 0, lastsMs: 0, dice: 0 }))

test('the summary accounts for every step that the plan announced', () => {
  const schedule = plan('kill one', 'drain one', 'split', 'split', 'merge', 'move')
  expect(describePlan(schedule)).toMatch(/^2 node faults planned, and up to 4 range changes/)
  const tally = new FaultTally()
  tally.add('kill one', 'done')
  tally.add('drain one', 'failed')
  tally.add('split', 'done')
  tally.add('split', 'failed')
  expect(tally.describe(schedule)).toEqual([
    'node faults: 1 done, 1 failed',
    expect.stringMatching(/^range changes: 1 done, 1 refused \(expected while .*\), 2 skipped because/),
  ])
})

test('a profile without range changes does not mention them', () => {
  const schedule = plan('kill one', 'restart')
  expect(describePlan(schedule)).toBe('2 node faults planned')
  expect(new FaultTally().describe(schedule)).toHaveLength(1)
})
