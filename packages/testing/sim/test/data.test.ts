import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

test('every scripted scenario of transactions, watch and expiry passes', async () => {
  const { out } = await sim('--data-scenarios', '--seeds', '18', '--json')
  expect(JSON.parse(out)).toMatchObject({ violations: [], operations: 18 })
}, 300_000)
