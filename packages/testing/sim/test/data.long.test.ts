import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

test('transfers keep their sum, a watch agrees with a scan and lock tokens rise, under faults, splits and merges', async () => {
  const { out } = await sim('--data', '--seeds', '8', '--json')
  const sums = JSON.parse(out) as { readonly operations: number }
  expect(sums).toMatchObject({ violations: [], missing: [] })
  expect(sums.operations).toBeGreaterThan(500)
}, 600_000)
