import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

// Each violation carries its seed and a replay command.
test('complete nodes serve with a healthy majority, and the tools tell an operator the truth', async () => {
  const { out } = await sim('--nodes', '--seeds', '10', '--from', '54', '--json')
  const sums = JSON.parse(out) as { readonly coverage: Readonly<Record<string, number>> }
  expect(sums).toMatchObject({ violations: [], seeds: 10 })
  for (const episode of ['faultsStayed', 'rangeRecovered', 'drained', 'electedAtOnce'])
    expect(sums.coverage[episode]).toBeGreaterThan(0)
}, 300_000)
