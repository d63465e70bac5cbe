import { expect, test } from '@jest/globals'
import { brokenLinksOf, spareDomains } from '../src/links.ts'

test.each([
  ['abc', '', 1],
  ['abc', 'bc', 0],
  ['abc', 'ab ac', 0],
  ['abc', 'ab bc ca', -1],
  ['abcde', 'ab', 2],
  ['abcde', 'ab cd', 2],
  ['abcde', 'ab ac', 1],
  ['abcde', 'bc bd be cd ce de', 0],
  ['abc cde', 'ab', 1],
  ['abc', 'ax', 1],
])('voters %s that cannot connect %s tolerate %i failures', (sets, faults, expected) => {
  const voterSets = sets.split(' ').map((set) => set.split(''))
  const voters = [...new Set(voterSets.flat())]
  const disconnected = (id: string) => faults.split(' ').flatMap(([from, to]) => (from === id ? to! : []))
  const links = brokenLinksOf(voters.map((id) => ({ id, disconnected: disconnected(id) })))
  expect(
    spareDomains(
      voterSets,
      voters.map((id) => [id]),
      links,
    ),
  ).toBe(expected)
})
