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

function idOf(access: AccessControl, commonName: string, authorization?: string) {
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
  return writeIdOf(request, new Parameters('/increment', []), { key: 'orders' }, guard)
}

test('a key belongs to the user, whichever certificate or token it presents', () => {
  const id = idOf(withUsers, 'host-a')
  expect([idOf(withUsers, 'host-b'), idOf(withUsers, 'host-c', 'Bearer secret')]).toEqual([id, id])
  expect(idOf(withUsers, 'host-c')).not.toEqual(id)
  expect(idOf(withoutUsers, 'host-a')).toEqual(idOf(withoutUsers, 'host-b'))
})

test('over gRPC too', () => {
  const owners = ['host-a', 'host-b', 'host-c'].map((name) => {
    const call = { path: '/basekv.v1.KV/Put', peer: '', transport: transportOf(name), storeName: () => 'kv.store' }
    return (withUsers.admitCall({ ...call, get: () => undefined } as Partial<CallContext> as never) as Permit).owner
  })
  expect(owners).toEqual(['shop', 'shop', 'other'])
})
