import { expect, test } from '@jest/globals'
import { mutants, runSeed } from '../src/index.ts'
import { ownProcess } from '../src/own-process.ts'

test('`npm run sim -- --mutants` catches every mutant', async () => {
  const { code, out } = await ownProcess('--mutants')
  expect(out.split('\n').filter((line) => /SURVIVED|could not run/.test(line))).toEqual([])
  expect(out).toContain(`${mutants.length} of ${mutants.length} mutants caught`)
  expect(code).toBe(0)
}, 1_800_000)

test('the seeds that catch mutants of the Raft core pass without the mutant', () => {
  const seeds = new Set(mutants.filter(({ among }) => !among).map(({ seed }) => seed))
  expect([...seeds].filter((seed) => runSeed(seed).violation)).toEqual([])
}, 600_000)
