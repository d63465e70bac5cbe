/** `base-kv chaos --profile compaction`, which must run long enough for deep compactions. */
import { expect, test } from '@jest/globals'
import { runCli } from '../harness/cli.ts'

test('no old data comes back when LevelDB compacts during backups, replica moves and consistency checks', async () => {
  const args = ['chaos', '--profile', 'compaction', '--seconds', '75', '--seed', '1']
  const { code, stdout } = await runCli(args, { withinMs: 420_000 })
  expect(stdout).toMatch(
    /\nverdict: PASS \d+ operations consistent with the model .*, \d+ replicas equal key by key\n$/,
  )
  expect(code).toBe(0)
}, 440_000)
