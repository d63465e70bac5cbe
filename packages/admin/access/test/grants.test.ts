import { expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Transport } from '@base-kv/rpc'
import { AccessControl, hashToken, parsePolicy } from '../src/index.ts'
import { allowsOperation, keyChecks } from '../src/kv-requests.ts'

const withGrants = (grants: string) =>
  `users: { u: { certificates: u, tokens: "${hashToken('t')}", grants: [${grants}] } }`
const userWith = (grants: string) => parsePolicy(withGrants(grants), 'f').byCertificate.get('u')!
const user = userWith('{ role: write, store: kv.store, prefix: w/ }, { role: read, store: kv.store, prefix: r/ }')
const [w, r, x] = ['w/1', 'r/1', 'x/1'].map((key) => ({ key: Buffer.from(key) })) as [
  { key: Buffer },
  { key: Buffer },
  { key: Buffer },
]

test.each<[string, boolean, object]>([
  ['put', true, { put: w }],
  ['put of a read-only key', false, { put: r }],
  ['get', true, { get: r }],
  ['get of another key', false, { get: x }],
  ['delete of a read-only key', false, { delete: r }],
  ['compare-and-set of a read-only key', false, { compareAndSet: r }],
  ['renewal of a read-only key', false, { renew: r }],
  ['batch', true, { batch: { ops: [{ put: w }, { delete: w }] } }],
  ['batch with one other key', false, { batch: { ops: [{ put: w }, { delete: x }] } }],
  ['removal with one other key', false, { remove: { keys: [w, r] } }],
  ['transaction', true, { txn: { checks: [r], gets: [r.key], writes: [{ ...w, lease: r }] } }],
  ['transaction that checks another key', false, { txn: { checks: [x], writes: [w] } }],
  ['span check', true, { txn: { checks: [{ span: { span: { start: r.key, end: Buffer.from('r0') } } }] } }],
  ['span check without an end', false, { txn: { checks: [{ span: { span: { start: r.key } } }] } }],
  ['increment in a transaction', true, { txn: { writes: [{ increment: w }] } }],
  ['increment of a read-only key in a transaction', false, { txn: { otherwise: [{ increment: r }] } }],
  ['put that keeps a TTL', true, { txn: { writes: [{ putKeepTtl: w }] } }],
  ['put that keeps the TTL of a read-only key', false, { txn: { writes: [{ putKeepTtl: r }] } }],
  ['increment beside a put of a read-only key', false, { txn: { writes: [{ increment: w, putKeepTtl: r }] } }],
  ['increment of a read-only key in a batch', false, { batch: { ops: [{ increment: r }] } }],
  ['read of a snapshot beyond the grant', false, { readSnapshot: { scan: { start: x.key } } }],
  ['transaction that gets another key', false, { txn: { gets: [x.key] } }],
  ['transaction whose other branch writes elsewhere', false, { txn: { writes: [w], otherwise: [r] } }],
  ['transaction with a foreign lease', false, { txn: { writes: [{ ...w, lease: x }] } }],
  ['scan without an end', false, { scan: { start: r.key } }],
  ['opaque call routed by an allowed key', false, { call: { ...w, kind: 1 } }],
])('%s: allowed is %s', (_name, isAllowed, op) => {
  const raw = v1.RawPipelineOp.decode(v1.PipelineOp.encode({ id: 1, ...op }).finish())
  expect(allowsOperation(user, 'kv.store', raw)).toBe(isAllowed)
  expect(allowsOperation(user, 'retain.store', raw)).toBe(false)
})

test('the last of two key fields counts, as it does for the service', () => {
  const request = Buffer.concat([w, x].map((put) => v1.PutRequest.encode(put).finish()))
  expect(keyChecks.put(user, 'kv.store', request)).toBe(false)
})

test('an allowed span contains only keys with the prefix', () => {
  const bytes = ['00', '01', '02', 'ff']
  const longer = (keys: string[]) => ['', ...keys.flatMap((key) => bytes.map((byte) => key + byte))]
  const bounds = longer(longer(['']))
  for (const [prefix, afterPrefix] of [
    ['01', '02'],
    ['01ff', '02'],
    ['ff', ''],
    ['0100', '0101'],
  ] as const) {
    const reader = userWith(`{ role: read, store: kv.store, prefix: "hex:${prefix}" }`)
    const allows = (start: string, end: string) =>
      reader.hasSpan('read', 'kv.store', { start: Buffer.from(start, 'hex'), end: Buffer.from(end, 'hex') })
    expect(allows(prefix, afterPrefix)).toBe(true)
    for (const start of bounds) {
      for (const end of bounds.filter((one) => allows(start, one))) {
        expect(longer(bounds).filter((key) => key >= start && (!end || key < end) && !key.startsWith(prefix))).toEqual(
          [],
        )
      }
    }
  }
})

test.each([
  [withGrants('{ role: read, prefx: a }'), /unknown key "prefx"/],
  [withGrants('{ role: read, store: kv.store, prefix: }'), /prefix must be a non-empty/],
  [withGrants('{ role: read, store: kv.store, prefix }'), /prefix must be a non-empty/],
  [withGrants('{ role: read, store: kv.store, prefix: "hex:6z" }'), /not valid hex/],
  [withGrants('{ role: read, prefix: a }'), /requires "store: kv.store"/],
  [withGrants('{ role: admin, store: kv.store }'), /only read and write/],
  [withGrants('{ role: root }'), /users.u.grants\[0\].role must be one of/],
  ['users: { a: { certificates: c }, b: { certificates: c } }', /shares "c"/],
  ['users: { a: { tokens: [secret] } }', /^f: users.a.tokens\[0\] is not a token hash$/],
  ['users:\n  a: {}\n  a: {}', /^f:3:/],
  ['', /must be a mapping/],
])('the access file %j is refused', (yaml, message) => {
  expect(() => parsePolicy(yaml, 'f')).toThrow(message)
})

test('a token needs a confidential connection, never falls back to the certificate, and can be revoked', () => {
  const access = new AccessControl({ policy: parsePolicy(withGrants(''), 'f') }, { log: silentLog })
  const ask = (transport: Transport, authorization?: string) =>
    access.admitRoute('GET /stores', { transport, authorization, from: '' }, () => undefined)
  const refused = { code: 'Unauthenticated' }
  const secure = { isConfidential: true, commonName: 'u' }
  expect([ask(secure), ask(secure, 'Bearer t')]).toEqual(['u', 'u'])
  expect(ask({ isConfidential: false }, 'Bearer t')).toMatchObject(refused)
  expect(ask(secure, `Bearer ${hashToken('t')}`)).toMatchObject(refused)
  expect(ask({ ...secure, commonName: 'other' })).toMatchObject(refused)
  access.setPolicy(parsePolicy('users: {}', 'f'))
  expect(ask(secure, 'Bearer t')).toMatchObject(refused)
})

test('a turn needs write access to its whole span', () => {
  const allows = (end: string): boolean =>
    keyChecks.awaitTurn(
      user,
      'kv.store',
      v1.AwaitLockRequest.encode({ ...w, span: { start: w.key, end: Buffer.from(end) } }).finish(),
    )
  expect([allows('w0'), allows('x')]).toEqual([true, false])
})
