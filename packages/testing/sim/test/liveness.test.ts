import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

// Each violation carries its seed and a replay command.
test.each([
  ['the Raft core', 20, []],
  ['stores', 5, ['--stores']],
])(
  '%s: %i seeds commit after crashes that lose unflushed state',
  async (_, seeds, mode) => {
    const { out } = await sim(...mode, '--liveness', '--seeds', String(seeds), '--json')
    expect(JSON.parse(out)).toMatchObject({ violations: [], seeds })
  },
  300_000,
)
