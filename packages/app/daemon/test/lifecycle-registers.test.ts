import { expect, test } from '@jest/globals'
import { type LifecycleRequest, lifecycleRequests, lifecycleWrites } from '../src/membership/gossip-records.ts'

const member = (node: string) => ({ id: `store-${node}`, service: 'kv.store', node, address: '' })

function cluster() {
  const registers = new Map<string, Uint8Array>()
  const members = [member('drained')]
  const request = (node: string, kind: LifecycleRequest['kind'] | null) => {
    const requests = new Map([[node, kind && { kind, stores: [member(node).id] }]])
    for (const [key, value] of lifecycleWrites(registers, requests, members)) registers.set(key, value)
  }
  return { registers, members, request, kindOf: (node: string) => lifecycleRequests(registers).get(node)?.kind }
}

test('any number of nodes can be decommissioned in turn, and requests in effect are kept', () => {
  const { registers, request, kindOf } = cluster()
  request('drained', 'drain')
  for (let number = 0; number < 1_100; number++) {
    request(`n${number}`, 'decommission')
    expect(kindOf(`n${number}`)).toBe('decommission')
  }
  expect(registers.size).toBe(256)
  expect(kindOf('drained')).toBe('drain')
  request('n1099', null)
  expect(kindOf('n1099')).toBeUndefined()
})

test('a name whose register was reused does not displace the new owner', () => {
  const { members, request, kindOf } = cluster()
  for (let number = 0; number < 256; number++) request(`n${number}`, 'decommission')
  request('n7', null)
  members.push(member('new'))
  request('new', 'drain')
  request('n7', null)
  request('n7', 'drain')
  expect([kindOf('new'), kindOf('n7')]).toEqual(['drain', 'drain'])
})

test('the first names keep their stored format', () => {
  const { registers, request } = cluster()
  request('n1', 'drain')
  expect(Buffer.from(registers.get('n/n1')!).toString()).toBe('{"kind":"drain","stores":["store-n1"]}')
})
