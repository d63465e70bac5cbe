import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

// Each violation carries its seed and a replay command.
test('the Raft core commits after crashes that lose unflushed state', async () => {
  const { out } = await sim('--liveness', '--seeds', '500', '--json')
  // These groups have at most five members.
  expect(JSON.parse(out)).toMatchObject({ violations: [], seeds: 500, missing: ['sevenVoters'] })
}, 900_000)

test('every range commits after crashes during membership changes, splits and merges', async () => {
  const { out } = await sim('--stores', '--liveness', '--seeds', '250', '--json')
  expect(JSON.parse(out)).toMatchObject({ violations: [], seeds: 250, missing: [] })
}, 900_000)
