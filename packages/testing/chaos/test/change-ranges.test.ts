import { expect, test } from '@jest/globals'
import { votersAfterMove } from '../src/change-ranges.ts'

/** The voters for each of four dice. An empty string is a node whose store is unknown. */
function moves(...stores: string[]): (string | undefined)[] {
  const nodes = stores.map((store) => ({ store }))
  return [0, 1, 2, 3].map((dice) => votersAfterMove(nodes, dice)?.reduce((text, { store }) => text + store, ''))
}

test('a move leaves out the node that the dice selects', () => {
  expect(moves('a', 'b', 'c', 'd')).toEqual(['bcd', 'acd', 'abd', 'abc'])
})

test('a move keeps three voters if the view lacks a node or its store', () => {
  expect(moves('a', 'b', 'c')).toEqual(['abc', 'abc', 'abc', 'abc'])
  expect(moves('a', '', 'b', 'c')).toEqual(['abc', 'abc', 'abc', 'abc'])
})

test('a move is skipped if fewer than three stores are known', () => {
  expect(moves('a', 'b', '', '')).toEqual([undefined, undefined, undefined, undefined])
})
