/** The former size of a cluster, from the decommission requests of earlier releases. */
import { expect, test } from '@jest/globals'
import { Roster } from '../src/membership/roster.ts'

test.each([
  ['a decommission by 0.6.0', { services: ['kv'] }, { kv: 2, mqtt: 1 }],
  ['a decommission by 0.5.0', {}, { kv: 2, mqtt: 2 }],
  ['a recovery by 0.6.0', { lost: true }, { kv: 2, mqtt: 2 }],
  ['a malformed count', { formerNodes: { kv: 'many', mqtt: 3 } }, { kv: 1, mqtt: 3 }],
])('%s', (_, fields, expected) => {
  const request = Buffer.from(JSON.stringify({ kind: 'decommission', stores: ['gone'], ...fields }))
  const stores = ['kv', 'mqtt'].map((name) => ({ live: true, descriptor: { id: name, name, node: 'n1' } }))
  const overlay = {
    choices: () => new Map([['n/n2', request]]),
    landscape: () => ({ stores }),
    nodeReports: () => new Map(),
  }
  const roster = new Roster({ overlay, identity: { members: [] } } as never)
  expect(Object.fromEntries(roster.formerNodes())).toEqual(expected)
})

test.each([
  ['one of two nodes', ['n2'], ['n1', 'n3'], 2],
  ['two of three nodes', ['n2', 'n3'], ['n1', 'n4'], 3],
  ['two of three nodes, one of whose names is in use again', ['n2', 'n3'], ['n1', 'n2'], 3],
  ['each of two nodes, whose names are in use again', ['n1', 'n2'], ['n1', 'n2'], 2],
])('a replacement does not raise the size after 0.6.0 has recovered from the loss of %s', (_, lost, live, expected) => {
  const request = Buffer.from(JSON.stringify({ kind: 'decommission', stores: ['gone'], lost: true }))
  const overlay = {
    choices: () => new Map(lost.map((node) => [`n/${node}`, request])),
    landscape: () => ({ stores: live.map((node) => ({ live: true, descriptor: { id: node, name: 'kv', node } })) }),
    nodeReports: () => new Map(),
  }
  expect(new Roster({ overlay, identity: { members: [] } } as never).formerNodes().get('kv')).toBe(expected)
})
