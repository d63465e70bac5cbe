import { expect, test } from '@jest/globals'
import type { Counted } from '../src/stores/coverage.ts'
import { force, search } from './node-search.ts'

const REQUIRED: readonly Counted[] = ['faultsStayed', 'rangeRecovered', 'drained', 'electedAtOnce']

test('complete nodes serve with a healthy majority, and the tools tell an operator the truth', async () => {
  const missing = (await search({ from: 54, seeds: 10 })).filter((one) => REQUIRED.includes(one))
  expect(await force(missing, { from: 54, seeds: 4 })).toEqual([])
}, 300_000)
