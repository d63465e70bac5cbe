import { describe, expect, test } from '@jest/globals'
import { logIndex, replicaId, storeId } from '@base-kv/base'
import { emptyConfig, type Member } from '@base-kv/raft'
import { corruptDigest, decodeVerdict, encodeVerdict, judge } from '../src/check/replica-verdict.ts'

const member = (number: number): Member => ({
  store: storeId(`00000000-0000-4000-8000-00000000000${number}`),
  // Those that began together all have the same.
  replica: replicaId(1),
})
const members = (...numbers: number[]) => numbers.map(member)

/** `1:a`: replica 1 has digest a. `1:a<23`: its data came through stores 2 and 3. `1:a<?`: that is unknown. `1:!`: it failed a checksum. */
const reports = (text: string) =>
  text.split(' ').map((one) => {
    const [number = '', digest = '', sources = ''] = one.split(/[:<]/)
    const provenance = sources === '?' ? [] : Array.from(number + sources, (digit) => member(Number(digit)).store)
    const found = { digest: digest === '!' ? corruptDigest : digest, provenance }
    return { ...member(Number(number)), index: logIndex(7), ...found }
  })

describe('the verdict on the digests', () => {
  const three = { ...emptyConfig, voters: members(1, 2, 3) }
  const five = { ...emptyConfig, voters: members(1, 2, 3, 4, 5) }

  test.each([
    ['all alike', three, '1:a 2:a 3:a', false, []],
    ['one that does not answer is no difference', three, '1:a 3:a', false, []],
    ['two voters of three agree', three, '1:a 2:b 3:a', true, [2]],
    ['the leader may be the odd one', three, '1:b 2:a 3:a', true, [1]],
    ['nobody agrees', three, '1:a 2:b 3:c', true, []],
    ['two that differ, one away', three, '1:a 2:b', true, []],
    ['a copy is no second witness', three, '1:a 2:b 3:a<1', true, []],
    ['nor are two copies of a removed replica', three, '1:a<9 2:b 3:a<89', true, []],
    ['copies of different replicas are two witnesses', three, '1:a<8 2:b 3:a<9', true, [2]],
    ['a copy may be the odd one', three, '1:a 2:a 3:b<1', true, [3]],
    ['an unknown provenance is no witness', three, '1:a 2:b 3:a<?', true, []],
    ['it may be the odd one', three, '1:a 2:b<? 3:a', true, [2]],
    ['three of five with a copy are even with two', five, '1:a 2:a<1 3:a 4:b 5:b', true, []],
    ['also if those two may be independent', five, '1:a 2:a<1 3:a 4:b<? 5:b<?', true, []],
    ['they outweigh a replica and its copy', five, '1:a 2:a<1 3:a 4:b 5:b<4', true, [4, 5]],
    ['a replica merged from two others does not join them', five, '1:a<23 2:a 3:a 4:b', true, [4]],
    ['an independent learner is a witness', { ...three, learners: members(4) }, '1:a 2:b 3:a<1 4:a', true, [2]],
    ['two of five are no majority', { ...emptyConfig, voters: members(1, 2, 3, 4, 5) }, '1:a 2:a 3:b', true, []],
    [
      'learners are no voters',
      { ...emptyConfig, voters: members(1), learners: members(2, 3) },
      '1:b 2:a 3:a',
      true,
      [],
    ],
    [
      'a learner may be the odd one',
      { ...emptyConfig, voters: members(1), learners: members(2, 3) },
      '1:a 2:a 3:b',
      true,
      [3],
    ],
    ['one that is corrupt goes, also when the others are copies', three, '1:a 2:a<1 3:!', true, [3]],
    [
      'it goes with one that holds something else',
      { ...emptyConfig, voters: members(1, 2, 3, 4, 5) },
      '1:a 2:a 3:a 4:b 5:!',
      true,
      [4, 5],
    ],
    ['two of three are corrupt: neither goes', three, '1:a 2:! 3:!', true, []],
    ['so is the only one', { ...emptyConfig, voters: members(1) }, '1:!', true, []],
    ['members are about to change', { ...three, nextVoters: members(1, 2) }, '1:a 2:b 3:a', true, []],
  ])('%s', (_name, config, text, differ, odd) => {
    expect(judge(config, reports(text))).toEqual({ differ, odd: members(...odd) })
  })

  test('the work does not grow exponentially with the number of learners', () => {
    const all = Array.from({ length: 50 }, (_, at) => ({
      ...member(1),
      store: storeId(`00000000-0000-4000-8000-000000000${100 + at}`),
    }))
    let reads = 0
    const counted = <T extends object>(list: T): T =>
      new Proxy(list, {
        get(target, key) {
          if (++reads > 1_000_000) throw new Error('too much work')
          return Reflect.get(target, key)
        },
      })
    const found = all.map((one, at) => ({
      ...one,
      index: logIndex(7),
      digest: at === 3 ? 'b' : 'a',
      provenance: counted(at < 47 ? [one.store] : [one.store, all[0]!.store]),
    }))
    expect(judge({ ...emptyConfig, voters: all.slice(0, 3), learners: all.slice(3) }, found).odd).toEqual([all[3]])
  })

  test('round-trips through the log encoding', () => {
    const verdict = { differ: true, odd: [member(2), { ...member(3), replica: replicaId(2 ** 40) }] }
    expect(decodeVerdict(encodeVerdict(verdict))).toEqual(verdict)
    expect(() => decodeVerdict(encodeVerdict(verdict).subarray(0, 5))).toThrow('cannot decode')
    expect(() => decodeVerdict(Uint8Array.of(9, 1))).toThrow('has format 9')
  })
})
