import { expect, test } from '@jest/globals'
import { isRangeChange, planFaults, profiles } from '../src/schedule.ts'

const options = { seed: 7, seconds: 60, profile: 'mixed' } as const

test('the seed determines the schedule', () => {
  expect(planFaults(options)).toEqual(planFaults(options))
  expect(planFaults({ ...options, seed: 8 })).not.toEqual(planFaults(options))
})

test('exactly the kinds of the profile occur', () => {
  for (const profile of Object.keys(profiles) as (keyof typeof profiles)[]) {
    const kinds = new Set(planFaults({ ...options, seconds: 600, profile }).map(({ kind }) => kind))
    expect([...kinds].sort()).toEqual([...profiles[profile]].sort())
  }
})

test('a run wipes at most one disk', () => {
  for (let seed = 0; seed < 20; seed++) {
    const faults = planFaults({ seed, seconds: 600, profile: 'disks' })
    expect(faults.filter(({ kind }) => kind === 'wipe one')).toHaveLength(1)
  }
})

test('process faults overlap, and all end within the run', () => {
  const faults = planFaults(options).filter(({ kind }) => !isRangeChange(kind))
  const ends = faults.map(({ beginMs, lastsMs }) => beginMs + lastsMs)
  expect(Math.max(...ends)).toBeLessThanOrEqual(60_000)
  expect(faults.some(({ beginMs }, at) => at > 0 && beginMs < (ends[at - 1] ?? 0))).toBe(true)
})
