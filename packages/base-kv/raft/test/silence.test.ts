import { expect, test } from '@jest/globals'
import { parseScript } from '@base-kv/test-kit'
import { Cluster } from './cluster.ts'

/** Who leads, after the leader has been partitioned for `ms`. */
function leaderAfter(ms: number, silence: number, hibernate = 'off'): string | undefined {
  const cluster = new Cluster()
  const run = (line: string) => cluster.run(parseScript(`${line}\n----\n`).blocks[0]!.commands[0]!)
  ;[
    `cluster voters=1,2,3 silence=${silence} hibernate=${hibernate}`,
    'campaign 1',
    'settle',
    'cut 1 from=2,3',
    `pass ${ms}`,
  ].forEach(run)
  return run('status')
    .filter((line) => /^\d: leader/.test(line))
    .map((line) => line[0])
    .join()
}

test('a silence factor lets a leader outlast a longer silence, but not a lasting one', () => {
  expect(leaderAfter(2_300, 1)).toMatch(/^[23]$/)
  expect(leaderAfter(2_300, 4)).toBe('1')
  expect(leaderAfter(11_000, 4)).toMatch(/^[23]$/)
})

test.each([1, 4])(
  'an idle leader without a quorum steps down instead of hibernating, with a silence factor of %i',
  (silence) => {
    expect(leaderAfter(1_000 * silence + 100, silence, 'on')).toBe('')
  },
)
