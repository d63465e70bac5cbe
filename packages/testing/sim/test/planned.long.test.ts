import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

const seeds = process.env.TEST_TIER === 'ci' ? 4 : 8

test('planned changes fail no call', async () => {
  const { out } = await sim('--planned', '--seeds', String(seeds), '--json')
  const { violations, ...sums } = JSON.parse(out) as { readonly violations: readonly { readonly message: string }[] }
  expect(sums).toMatchObject({ seeds })
  expect(violations.map(({ message }) => message)).toEqual([])
}, 900_000)
