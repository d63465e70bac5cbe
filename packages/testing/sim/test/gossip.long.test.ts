import { describe, expect, test } from '@jest/globals'
import { scenarios } from '../src/gossip/all-scenarios.ts'
import { runGossipMutant } from '../src/gossip/gossip-command.ts'
import { gossipMutants } from '../src/gossip/gossip-mutants.ts'
import { ownProcess } from '../src/own-process.ts'

describe('membership and replicated maps', () => {
  test.each(scenarios.map(({ name, promise }) => [name, promise]))(
    '%s: %s',
    async (name, promise) => {
      const { code, out, err } = await ownProcess('--gossip', '--quick', name)
      expect(out + err).toContain(`${name.padEnd(16)} passed: ${promise}`)
      expect(code).toBe(0)
    },
    300_000,
  )

  test.each(gossipMutants.map((mutant) => [mutant.id, mutant] as const))(
    'the bug "%s" is caught',
    async (_id, mutant) => {
      expect(await runGossipMutant(mutant)).not.toBeNull()
    },
    300_000,
  )
})
