import { describe, expect, test } from '@jest/globals'
import { logIndex, replicaId, storeId } from '@base-kv/base/internal'
import { emptyConfig, type Member } from '@base-kv/raft/internal'
import { corruptDigest, decodeVerdict, encodeVerdict, judge } from '../src/check/replica-verdict.ts'

const member = (number: number): Member => ({
  store: storeId(`00000000-0000-4000-8000-00000000000${number}`),
  // Those that began together all have the same.
  replica: replicaId(1),
})
const members = (...numbers: number[]) => numbers.map(member)

/** `1:a/x`: replica 1 has digest a, and x in its log; `1:!`: it failed a checksum. */
const reports = (text: string) =>
  text.split(' ').map((one) => {
    const [number, digest = '', log = ''] = one.split(/[:/]/)
    return { ...member(Number(number)), index: logIndex(7), digest: digest === '!' ? corruptDigest : digest, log }
  })

describe('the verdict on the digests', () => {
  const three = { ...emptyConfig, voters: members(1, 2, 3) }

  test.each([
    ['all alike', three, '1:a/x 2:a/x 3:a/x', false, []],
    ['one that does not answer is no difference', three, '1:a/x 3:a/x', false, []],
    ['two voters of three agree', three, '1:a/x 2:b/x 3:a/x', true, [2]],
    ['the leader may be the odd one', three, '1:b/x 2:a/x 3:a/x', true, [1]],
    ['nobody agrees', three, '1:a/x 2:b/x 3:c/x', true, []],
    ['two that differ, one away', three, '1:a/x 2:b/x', true, []],
    ['the log of one of the two is another one', three, '1:a/x 2:b/x 3:a/y', true, []],
    ['one of the two has only a snapshot', three, '1:a 2:b/x 3:a', true, []],
    ['two of five are no majority', { ...emptyConfig, voters: members(1, 2, 3, 4, 5) }, '1:a/x 2:a/x 3:b/x', true, []],
    [
      'learners are no voters',
      { ...emptyConfig, voters: members(1), learners: members(2, 3) },
      '1:b/x 2:a/x 3:a/x',
      true,
      [],
    ],
    [
      'a learner may be the odd one',
      { ...emptyConfig, voters: members(1), learners: members(2, 3) },
      '1:a/x 2:a/x 3:b/x',
      true,
      [3],
    ],
    ['one that is corrupt goes, also when the others have only a snapshot', three, '1:a 2:a 3:!', true, [3]],
    [
      'it goes with one that holds something else',
      { ...emptyConfig, voters: members(1, 2, 3, 4, 5) },
      '1:a/x 2:a/x 3:a/x 4:b/x 5:!',
      true,
      [4, 5],
    ],
    ['two of three are corrupt: neither goes', three, '1:a/x 2:! 3:!', true, []],
    ['so is the only one', { ...emptyConfig, voters: members(1) }, '1:!', true, []],
    ['members are about to change', { ...three, nextVoters: members(1, 2) }, '1:a/x 2:b/x 3:a/x', true, []],
  ])('%s', (_name, config, text, differ, odd) => {
    expect(judge(config, reports(text))).toEqual({ differ, odd: members(...odd) })
  })

  test('round-trips through the log encoding', () => {
    const verdict = { differ: true, odd: [member(2), { ...member(3), replica: replicaId(2 ** 40) }] }
    expect(decodeVerdict(encodeVerdict(verdict))).toEqual(verdict)
    expect(() => decodeVerdict(encodeVerdict(verdict).subarray(0, 5))).toThrow('cannot decode')
    expect(() => decodeVerdict(Uint8Array.of(9, 1))).toThrow('has format 9')
  })
})
