import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

/** Each situation that the test requires, and the episode that leads to it. */
const EPISODES = {
  faultsStayed: 'lastingFaults',
  rangeRecovered: 'lostMajority',
  drained: 'stopNodes',
  electedAtOnce: 'closeConnections',
}

/** Each violation carries its seed and a replay command. */
async function coverageOf(seeds: number, ...flags: string[]): Promise<Readonly<Record<string, number>>> {
  const { out } = await sim('--nodes', '--seeds', String(seeds), '--from', '54', '--json', ...flags)
  const sums = JSON.parse(out) as { readonly coverage: Readonly<Record<string, number>> }
  expect(sums).toMatchObject({ violations: [], seeds })
  return sums.coverage
}

test('complete nodes serve with a healthy majority, and the tools tell an operator the truth', async () => {
  const drawn = await coverageOf(10)
  // Any change to the product alters what the seeds meet, so the episodes that they have missed are forced.
  for (const [situation, episode] of Object.entries(EPISODES))
    expect(drawn[situation] ? drawn : await coverageOf(4, '--episode', episode)).toHaveProperty(situation)
}, 300_000)
