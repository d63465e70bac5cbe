/** `base-kv chaos`: a short run passes, and an interrupted one cleans up. */
import { existsSync } from 'node:fs'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { runCli, startCli } from '../harness/cli.ts'

const SECONDS = 20

test('a cluster that is killed, paused and reshaped under load keeps every guarantee', async () => {
  const args = ['chaos', '--seconds', String(SECONDS), '--seed', '1']
  const { code, stdout } = await runCli(args, { withinMs: 180_000 })
  // Match the entire output, so that a failure prints it.
  expect(stdout).toMatch(/\nverdict: PASS \d+ operations linearizable .*, \d+ replicas equal key by key\n$/)
  expect(code).toBe(0)
  // Every planned step is accounted for, and refused range changes are only counted.
  const numbers = (pattern: RegExp) => pattern.exec(stdout)!.slice(1).map(Number)
  const [faults, changes] = numbers(/(\d+) node faults planned, and up to (\d+) range changes/)
  const [done, failed, skipped] = numbers(/range changes: (\d+) done, (\d+) refused.*?, (\d+) skipped/)
  expect(done! + failed! + skipped!).toBe(changes)
  expect(stdout).not.toMatch(/ s {2}(?:split|merge|move|transfer) failed: /)
  expect(stdout).toMatch(/\nsafety: no acknowledged write was lost.*\navailability: the longest outage .* was [\d.]+ s/)
  expect(stdout).toContain(`through ${faults! + done!} faults`)
}, 200_000)

test('when interrupted, it stops its processes and removes its folder', async () => {
  const chaos = startCli(['chaos', '--seconds', '3600'])
  const folder = await until('it runs', () => /nodes run in (\S+);/.exec(chaos.stdout)?.[1])
  chaos.child.kill('SIGINT')
  const { code } = await chaos.ended
  expect(code).toBe(130)
  expect(existsSync(folder)).toBe(false)
})
