import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { type HostId, hostId } from '@base-kv/base'
import { isQuorum, type Participant } from '../src/index.ts'

const party = (host: string, ...seeds: (string | null)[]): Participant => ({
  host: hostId(host),
  seeds: seeds.map((seed) => (seed === null ? null : hostId(seed))),
})

describe('bootstrap quorums', () => {
  test.each([
    ['one node alone', 1, [party('a')], true],
    ['one seed, which is there', 3, [party('a', 'a'), party('b', 'a')], true],
    ['one seed, which is not', 3, [party('b', null), party('c', null), party('d', null)], false],
    ['too few of those expected', 5, [party('a', 'a'), party('b', 'a')], false],
    ['two of three seeds', 3, [party('a', 'a', 'b', null), party('b', 'a', 'b', null)], true],
    ['one of three seeds', 1, [party('a', 'a', null, null)], false],
    ['each names the others', 3, [party('a', 'b', null), party('b', 'a', null)], true],
    ['a chain of seeds, whole', 3, [party('a'), party('b', 'a'), party('c', 'b')], true],
    ['a chain of seeds without its begin', 3, [party('b', null), party('c', 'b')], false],
    ['one seed under two names', 2, [party('a', 'a', 'a'), party('b', 'a', 'a')], true],
  ])('%s', (_what, expected, parties, may) => {
    expect(isQuorum(parties, expected)).toBe(may)
  })

  test('intersect for any number of nodes if all have the same seeds', async () => {
    const hosts = Array.from({ length: 9 }, (_, i) => hostId(`h${i}`))
    const sides = fc.array(fc.constantFrom('left', 'right', 'neither'), { minLength: 9, maxLength: 9 })
    await fc.assert(
      fc.property(
        fc.subarray(hosts, { minLength: 1 }),
        sides,
        fc.integer({ min: 1, max: 4 }),
        (seeds, side, expected) => {
          const may = (wanted: string): boolean => {
            const group = hosts.filter((_, i) => side[i] === wanted)
            const answering = (seed: HostId) => (group.includes(seed) ? seed : null)
            return isQuorum(
              group.map((host) => ({ host, seeds: seeds.map(answering) })),
              expected,
            )
          }
          return !(may('left') && may('right'))
        },
      ),
      { numRuns: 5_000 },
    )
  })

  test('intersect for any seeds if there are no more nodes than expected', async () => {
    const hosts = Array.from({ length: 7 }, (_, i) => hostId(`h${i}`))
    const lists = fc.array(fc.subarray(hosts), { minLength: 7, maxLength: 7 })
    await fc.assert(
      fc.property(lists, fc.integer({ min: 0, max: 127 }), (seeds, mask) => {
        const may = (bit: number) =>
          isQuorum(
            hosts.flatMap((host, i) => (((mask >> i) & 1) === bit ? [{ host, seeds: seeds[i] ?? [] }] : [])),
            7,
          )
        return !(may(0) && may(1))
      }),
      { numRuns: 2_000 },
    )
  })
})
