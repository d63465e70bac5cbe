import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

test('planned changes fail no call', async () => {
  const { out } = await sim('--planned', '--seeds', '8', '--json')
  const { violations, ...sums } = JSON.parse(out) as { readonly violations: readonly { readonly message: string }[] }
  expect(sums).toMatchObject({ seeds: 8 })
  expect(violations.map(({ message }) => message)).toEqual([])
}, 900_000)
