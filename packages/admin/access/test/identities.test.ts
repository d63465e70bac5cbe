import { expect, test } from '@jest/globals'
import { certificateUser, parsePolicy, policyDigest } from '../src/index.ts'

const policy = parsePolicy(
  `
issuers:
  company: { issuer: a, audience: base-kv, keysFile: keys.pem }
  partner: { issuer: b, audience: base-kv, keysFile: keys.pem }
users:
  plain: { certificates: [app, 'star-*', api.example.com] }
  web: { certificates: [{ dns: Web.example.com }] }
  mail: { certificates: [{ dns: mail.example.com }] }
  hosts: { certificates: [{ dns: '*.example.com' }] }
  shop: { certificates: [{ uri: 'spiffe://example.org/shop' }], jwt: { issuer: company, claims: { sub: shop } } }
  workloads: { certificates: [{ uri: 'spiffe://example.org/*' }] }
  devices: { certificates: [{ commonName: 'device-*' }], jwt: { issuer: partner } }
  gateways: { certificates: [{ commonName: 'device-gw*' }] }
  ops: { jwt: { issuer: company, claims: { groups: [sre, dba], email_verified: true } } }
  readers: { jwt: [{ issuer: company, claims: { scope: kv.read } }, { issuer: company, claims: { realm_access: { roles: reader } } }] }
`,
  'f',
)

test.each([
  [{ commonName: 'app', dnsNames: ['web.example.com'] }, 'plain'],
  [{ commonName: 'star-1' }, /no user has the certificate "star-1"/],
  [{ dnsNames: ['app'] }, /no user/],
  [{ dnsNames: ['api.example.com'] }, 'hosts'],
  [{ commonName: 'web.example.com' }, /no user/],
  [{ commonName: 'other', dnsNames: ['x.example.com', 'WEB.example.com'] }, 'web'],
  [{ dnsNames: ['web.example.com', 'mail.example.com'] }, /belong to different users/],
  [{ dnsNames: ['a.b.example.com', 'example.com', '.example.com', 'xexample.com'] }, /no user/],
  [{ uris: ['spiffe://example.org/shop'], dnsNames: ['web.example.com'] }, 'shop'],
  [{ uris: ['spiffe://example.org/cart'] }, 'workloads'],
  [{ uris: ['spiffe://example.org/a/b', 'spiffe://example.org/', 'spiffe://example.org.evil/a'] }, /no user/],
  [{ commonName: 'device-7' }, 'devices'],
  [{ commonName: 'device-gw7' }, 'gateways'],
  [{}, /without a name/],
])('the certificate %j belongs to %s', (names, expected) => {
  const found = certificateUser(policy, { commonName: '', dnsNames: [], uris: [], ...names })
  if (typeof expected === 'string') expect(found.owner?.name).toBe(expected)
  else expect(found).toMatch(expected)
})

test.each([
  ['company', { sub: 'shop' }, ['shop']],
  ['partner', { sub: 'shop', groups: ['sre'], email_verified: true }, ['devices']],
  ['company', { groups: ['dev', 'dba'], email_verified: true, scope: 'openid kv.read' }, ['ops', 'readers']],
  ['company', { groups: ['dba'], email_verified: false }, []],
  ['company', { realm_access: { roles: ['reader'] } }, ['readers']],
  ['company', { sub: 'my shop', realm_access: null, scope: 'kv.readers', groups: [['sre']], email_verified: true }, []],
])('a token of %s with %j belongs to %j', (name, claims, users) => {
  expect(policy.identities.ofToken({ issuer: { name }, claims }).map((user) => user.name)).toEqual(users)
})

const issuer = (fields) => `issuers: { i: { issuer: a, ${fields} } }\nusers: {}`
const user = (fields) => `issuers: { i: { issuer: a, audience: b, keysFile: k } }\nusers: { u: { ${fields} } }`

test.each([
  [issuer('keysFile: k'), 'lacks "audience"'],
  [issuer('audience: b'), 'needs either'],
  [issuer('audience: b, jwksUrl: "http://login.example.com/keys"'), 'must be an https URL'],
  [issuer('audience: b, keysFile: k, algorithms: HS256'), 'must be one of RS256'],
  [user('jwt: { issuer: other }'), 'not a key under "issuers"'],
  [user('jwt: { issuer: i, claims: }'), 'claims is empty'],
  [user('jwt: { issuer: i, claim: { sub: a } }'), 'unknown key "claim"'],
  [user('certificates: { dns: "a.*.com" }'), 'only as its first label'],
  [user('certificates: { uri: "spiffe://*/a" }'), 'only at the end'],
  [user('certificates: { uri: a, dns: b }'), 'exactly one of'],
  ['users: { a: { certificates: { dns: X } }, b: { certificates: { dns: x } } }', 'shares "x" with the user a'],
])('%j is refused', (yaml, message) => expect(() => parsePolicy(yaml, 'f')).toThrow(message))

test('access files differ only by what they grant', () => {
  const digest = (yaml) => policyDigest(yaml, 'f')
  const first = digest('users: { a: { certificates: [x, y] }, b: { certificates: [z] } }')
  expect(digest('# ours\r\nusers:\r\n  b: { certificates: z }\r\n  a: { certificates: ["y", x] }')).toBe(first)
  expect(digest('users: { a: { certificates: [x, z] }, b: { certificates: [y] } }')).not.toBe(first)
})
