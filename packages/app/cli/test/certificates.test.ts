/** Issued certificates in real handshakes: each fault is named on the side that can see it. */
import { X509Certificate } from 'node:crypto'
import { beforeAll, expect, test } from '@jest/globals'
import { type KvError, silentLog } from '@base-kv/base'
import { certificateProblem, openChannel, startRpcServer, type TlsOptions } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { type CertificateRequest, issueCertificate, type KeyPair } from '../src/security/issue-certificate.ts'

const LAST_WEEK = Date.now() - 7 * 24 * 3_600_000
let ours: KeyPair
let theirs: KeyPair
beforeAll(async () => {
  ours = await issueCertificate({ name: 'ours', days: 30, nowMs: LAST_WEEK })
  theirs = await issueCertificate({ name: 'theirs', days: 30, nowMs: LAST_WEEK })
})

async function issue(request: Partial<CertificateRequest> = {}, issuer = ours): Promise<TlsOptions> {
  const { cert, key } = await issueCertificate(
    { name: 'n', hosts: ['127.0.0.1'], days: 1, nowMs: Date.now(), ...request },
    issuer,
  )
  return { ca: Buffer.from(ours.cert), cert: Buffer.from(cert), key: Buffer.from(key) }
}

async function handshake(serverTls: TlsOptions, clientTls: TlsOptions, logs?: RegExp): Promise<string> {
  let logged = ''
  const server = await startRpcServer({
    bind: '127.0.0.1:0',
    tls: serverTls,
    log: { ...silentLog, warn: (_message, fields) => void (logged += JSON.stringify(fields)) },
    services: [
      { unary: { '/t/Who': (_request, call, reply) => reply(null, Buffer.from(`${call.transport.commonName}`)) } },
    ],
  })
  const channel = openChannel(server.address, { tls: clientTls, stuckMs: 60_000 })
  try {
    const outcome = await channel
      .unary('/t/Who', Buffer.of())
      .then(String, ({ code, message }: KvError) => `${code} ${message}`)
    if (logs) await until('the server logs the reason', () => logs.test(logged))
    return outcome
  } finally {
    channel.close()
    await server.close(0)
  }
}

test('a client certificate identifies its holder', async () => {
  expect(await handshake(await issue(), await issue({ name: 'alice@example.com', hosts: [] }))).toBe(
    'alice@example.com',
  )
})

const faults: [RegExp, () => Promise<TlsOptions>][] = [
  [/expired/, () => issue({ nowMs: LAST_WEEK })],
  [/root certificate is missing/, () => issue({}, theirs)],
  [/wrong name/, () => issue({ hosts: ['other.example.com'] })],
  [/wrong key usage/, () => issue({ hosts: [] })],
]

test.each(faults)('a server certificate: %s', async (reason, make) => {
  const tls = await make()
  expect(await handshake(tls, await issue())).toMatch(new RegExp(`^Unauthenticated .*${reason.source}`))
  expect(
    certificateProblem(tls.cert, { ca: tls.ca, usages: ['serverAuth'], host: '127.0.0.1', nowMs: Date.now() }),
  ).toMatch(reason)
})

test.each(faults.slice(0, 2))('a client certificate: %s', async (reason, make) => {
  expect(await handshake(await issue(), await make(), reason)).toMatch(
    new RegExp(`^Unauthenticated .*${reason.source}`),
  )
})

test('a CA with the wrong key signs nothing', async () => {
  await expect(issue({}, { ...ours, key: theirs.key })).rejects.toThrow(/does not match/)
})

test.each([
  ['10.0.0.1', '10.0.0.1'],
  ['::ffff:10.0.0.1', '0:0:0:0:0:FFFF:A00:1'],
  ['0:0:0:0:0:FFFF:10.0.0.1', '0:0:0:0:0:FFFF:A00:1'],
  ['64:ff9b::192.0.2.33', '64:FF9B:0:0:0:0:C000:221'],
  ['2001:0DB8::1', '2001:DB8:0:0:0:0:0:1'],
  ['2001:db8::', '2001:DB8:0:0:0:0:0:0'],
  ['1:2:3:4:5:6:7::', '1:2:3:4:5:6:7:0'],
  ['fe80::1%eth0', 'FE80:0:0:0:0:0:0:1'],
  ['fe80::%2', 'FE80:0:0:0:0:0:0:0'],
  ['fe80::10.0.0.1%eth0.5', 'FE80:0:0:0:0:0:A00:1'],
])('a certificate for %s names the address %s', async (host, address) => {
  const { ca, cert } = await issue({ hosts: [host] })
  expect(new X509Certificate(cert).subjectAltName).toBe(`IP Address:${address}`)
  expect(certificateProblem(cert, { ca, usages: ['serverAuth'], host, nowMs: Date.now() })).toBeUndefined()
})
