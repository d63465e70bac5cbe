import { TLSSocket } from 'node:tls'
import { expect, test } from '@jest/globals'
import { AccessControl, hashToken, parsePolicy } from '@base-kv/access'
import { silentLog } from '@base-kv/base'
import type { CallContext, Permit } from '@base-kv/rpc'
import { writeIdOf } from '../src/keys/idempotency-key.ts'
import { Parameters } from '../src/keys/parameters.ts'
import { RouteGuard } from '../src/route-guard.ts'

const policy = parsePolicy(
  `users:
    shop: { certificates: [host-a, host-b], tokens: "${hashToken('secret')}", grants: [{ role: write }] }
    other: { certificates: [host-c], grants: [{ role: write }] }`,
  'access.yaml',
)
const withUsers = new AccessControl({ policy }, { log: silentLog })
const withoutUsers = new AccessControl({ policy: null }, { log: silentLog })

const transportOf = (commonName: string) => ({ isConfidential: true, commonName })

function idOf(access: AccessControl, level: number, commonName: string, authorization?: string) {
  const guard = new RouteGuard(access, [], {
    hasTls: true,
    hasAccessControl: access.isEnabled,
    hostNames: [],
    keyCallers: 'all',
  })
  const headers = { 'idempotency-key': 'order-17', authorization }
  const socket = Object.assign(Object.create(TLSSocket.prototype), {
    authorized: true,
    getPeerX509Certificate: () => ({
      subject: `CN=${commonName}`,
      toLegacyObject: () => ({ subject: { CN: commonName } }),
    }),
  })
  const request = { method: 'POST', routeOptions: { url: '/increment' }, headers, raw: { headers, socket } } as never
  expect(guard.check(request, true)).toBeUndefined()
  const node = { keyLevel: () => level } as never
  return writeIdOf(request, new Parameters('/increment', []), { key: 'orders' }, { guard, node })
}

test('a key belongs to the user, whichever certificate or token it presents', () => {
  const id = idOf(withUsers, 4, 'host-a')
  expect([idOf(withUsers, 4, 'host-b'), idOf(withUsers, 4, 'host-c', 'Bearer secret')]).toEqual([id, id])
  expect(idOf(withUsers, 4, 'host-c')).not.toEqual(id)
  expect(idOf(withoutUsers, 4, 'host-a')).toEqual(idOf(withoutUsers, 4, 'host-b'))
})

test('over gRPC too', () => {
  const owners = ['host-a', 'host-b', 'host-c'].map((name) => {
    const call = { path: '/basekv.v1.KV/Put', peer: '', transport: transportOf(name), storeName: () => 'kv.store' }
    return (withUsers.admitCall({ ...call, get: () => undefined } as Partial<CallContext> as never) as Permit).owner
  })
  expect(owners).toEqual(['shop', 'shop', 'other'])
})

test('while nodes of release 0.3.0 may serve, the IDs are theirs', () => {
  expect([idOf(withUsers, 3, 'host-a'), idOf(withoutUsers, 3, 'host-a')]).toEqual([
    { client: '8db1efd61447e7deea617849f99e73ce', sequence: 6281187806579850 },
    { client: '4a5443066dce47905a6615b85da9595c', sequence: 6281187806579850 },
  ])
})
