import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

test('a short sweep runs from the command line and prints its totals', async () => {
  const { code, out } = await sim('--seeds', '3', '--from', '5')
  expect(out).toMatch(/^3 seeds in .* entries committed/m)
  expect(out).toMatch(/^0 violations$/m)
  expect(code).toBe(0)
})

test('a trace has a line for every event and ends with its hash', async () => {
  const { code, out } = await sim('--seeds', '1', '--from', '5', '--trace')
  expect(out.split('\n')[0]).toMatch(/^seed 5 faults /)
  expect(out).toMatch(/^ +\d+\.\d{3} durable /m)
  expect(out.trim().split('\n').at(-1)).toMatch(/^hash [0-9a-f]{16}, \d+ events$/)
  expect(code).toBe(0)
})

test('the entry point of the bundle runs the data scenarios, not bare Raft cores', async () => {
  const entry = fileURLToPath(new URL('../src/one-file.ts', import.meta.url))
  const args = ['--conditions=source', '--no-warnings', entry, '--data-scenarios', '--seeds', '1']
  const { stdout } = await promisify(execFile)(process.execPath, args)
  expect(stdout).toMatch(/^1 seeds in .* states compared/m)
})

test('the entry point of the bundle runs the requested episode', async () => {
  const entry = fileURLToPath(new URL('../src/one-file.ts', import.meta.url))
  const args = ['--conditions=source', '--no-warnings', entry, '--nodes', '--seeds', '1', '--episode', 'checkStatus']
  const { stdout } = await promisify(execFile)(process.execPath, args)
  expect(stdout).toMatch(/status(Not)?Healthy \d/)
}, 120_000)

test.each([
  [['--seeds', 'many'], "error: --seeds must be an integer from 1 to 4294967295, not 'many'; see --help"],
  [['--from', '-1'], /^error: .*--from.*; see --help$/],
  [['--speed', '9'], /^error: Unknown option '--speed'; see --help$/],
  [['--stores', '--nodes'], /^error: --stores and --nodes choose different simulations/],
  [['--mutant', 'nobody'], 'error: unknown mutant nobody; --mutants lists them; see --help'],
])('wrong usage %j is one clear line and exit code 2', async (words, line) => {
  const { code, err, out } = await sim(...words)
  expect(err.trim()).toMatch(line)
  expect(err.trim().split('\n')).toHaveLength(1)
  expect(out).toBe('')
  expect(code).toBe(2)
})

test('an overridden value gets a warning', async () => {
  const { err } = await sim('--seeds', '9', '--from', '5', '--seeds=1')
  expect(err).toBe('warning: --seeds 1 overrides --seeds 9\n')
})

test('help shows examples', async () => {
  const { code, out } = await sim('--help')
  expect(out).toContain('npm run sim -- --mutants')
  expect(code).toBe(0)
})
