/** Certificates as cert-manager, Vault and SPIFFE issue them. */
import { createPrivateKey, generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import { certificateProblem, chainExpiries, openChannel, readTls, startRpcServer } from '../src/index.ts'
import { authority } from './certificates.ts'

const DAY_MS = 86_400_000
const cleanUps = []
afterEach(() => Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp())))

/** @returns a function that resolves to what the server knows about a client */
async function serve(tls) {
  const who = (_request, call, reply) => reply(null, Buffer.from(JSON.stringify(call.transport)))
  const services = [{ unary: { '/t/Who': who } }]
  const server = await startRpcServer({ bind: '127.0.0.1:0', tls, log: silentLog, services })
  cleanUps.push(() => server.close(0))
  return async (client) => {
    const channel = openChannel(server.address, { tls: client })
    const reply = await channel.unary('/t/Who', Buffer.alloc(0)).finally(() => channel.close())
    return JSON.parse(String(reply))
  }
}

const root = authority('root', 3_650)

test('an intermediate is a trust anchor, which admits neither its siblings nor its root', async () => {
  const team = root.intermediate('team')
  const ask = await serve(team.issue())
  expect(await ask(team.issue({ commonName: 'app' }))).toMatchObject({ commonName: 'app' })
  expect(certificateProblem(team.issue().cert, { ca: team.pem, usages: [], nowMs: Date.now() })).toBeUndefined()
  for (const other of [root.intermediate('other'), root.intermediate('team'), root]) {
    const { cert, key } = other.issue()
    const stranger = { ca: team.pem, cert: Buffer.concat([cert, other.pem, root.pem]), key }
    await expect(ask(stranger)).rejects.toMatchObject({ code: 'Unauthenticated' })
    await expect((await serve(stranger))(team.issue())).rejects.toThrow('is not signed by a trusted CA')
  }
})

test('a server stops trusting an intermediate when it expires', async () => {
  const brief = root.intermediate('brief', 2_500 / DAY_MS)
  const ask = await serve({ ...root.issue(), ca: brief.pem })
  const client = { ...brief.issue(), ca: root.pem }
  const isAdmitted = () => ask(client).then(Boolean, () => false)
  expect(await isAdmitted()).toBe(true)
  await until('the client is refused', async () => !(await isAdmitted()))
})

test('alternative names arrive whole, and one cannot pose as two', async () => {
  const names = { dnsNames: ['a.example', 'x, DNS:admin.example'], uris: ['spiffe://example.org/a', 'urn:"b"'] }
  const ask = await serve(root.issue())
  expect(await ask(root.issue({ commonName: '', ...names }))).toEqual({
    isConfidential: true,
    commonName: '',
    ...names,
  })
})

test('a node connects with its client certificate', async () => {
  const { cert: clientCert, key: clientKey } = root.issue({ commonName: 'client', usage: 'clientAuth' })
  const server = root.issue({ usage: 'serverAuth' })
  const ask = await serve(server)
  await expect(ask(server)).rejects.toThrow('wrong key usage')
  expect(await ask({ ...server, clientCert, clientKey })).toMatchObject({ commonName: 'client' })
})

function fileWriter(): (name: string, data: string | Buffer) => string {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-tls-'))
  cleanUps.push(() => rmSync(folder, { recursive: true }))
  return (name, data) => (writeFileSync(join(folder, name), data), join(folder, name))
}

test.each(['rsa', 'ed25519', 'ec'])('a certificate is refused with a foreign %s key', async (type) => {
  const write = fileWriter()
  const { ca, cert, key } = root.issue()
  const { privateKey } = generateKeyPairSync(type, { modulusLength: 2_048, namedCurve: 'P-256' })
  const other = write('other', privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const combined = write('combined', [cert, ca, key].join('\n'))
  const files = { ca: write('ca', ca), cert: combined, key: combined }
  await readTls(files)
  for (const wrong of [{ key: other }, { clientCert: combined, clientKey: other }])
    await expect(readTls({ ...files, ...wrong })).rejects.toMatchObject({ code: 'BadConfig' })
})

test('the error tells a foreign key from a chain in the wrong order', async () => {
  const write = fileWriter()
  const { ca, cert, key } = root.issue()
  const files = { ca: write('ca', ca), cert: write('cert', cert), key: write('key', key) }
  const renewed = write('renewed', root.issue().key)
  await expect(readTls({ ...files, key: renewed })).rejects.toThrow('tls.key does not match its certificate')
  const reversed = write('reversed', [ca, cert].join('\n'))
  await expect(readTls({ ...files, cert: reversed })).rejects.toThrow('put that certificate first')
})

test('a key is decrypted again only when it or its passphrase changes', async () => {
  const write = fileWriter()
  const encryption = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'right' } as const
  for (const passphrase of ['wrong', 'right', 'right']) {
    const { ca, cert, key } = root.issue()
    const files = {
      ca: write('ca', ca),
      cert: write('cert', cert),
      key: write('key', createPrivateKey(key).export(encryption)),
      passphraseFile: write('passphrase', passphrase),
    }
    const read = () =>
      readTls(files).then(
        (tls) => tls.key,
        ({ cause }) => cause,
      )
    const result = await read()
    expect(String(result) === String(key)).toBe(passphrase === 'right')
    expect((await read()) === result).toBe(true)
  }
})

test.each(['pkcs8', 'sec1'])('a %s key is decrypted with the passphrase from a file', async (type) => {
  const write = fileWriter()
  const { ca, cert, key } = root.issue()
  const encrypted = createPrivateKey(key).export({ type, format: 'pem', cipher: 'aes-256-cbc', passphrase: 'open up ' })
  const files = { ca: write('ca', ca), cert: write('cert', cert), key: write('key', encrypted) }
  await expect(readTls(files)).rejects.toMatchObject({ hint: expect.stringContaining('tls.passphraseFile') })
  await expect(readTls({ ...files, passphraseFile: write('wrong', 'open up') })).rejects.toThrow('does not decrypt')
  expect(String((await readTls({ ...files, passphraseFile: write('right', 'open up \r\n') })).key)).toBe(String(key))
})

test('the expiries are those of the chain in use, wherever its certificates are kept', () => {
  const [issuing, oldRoot] = [root.intermediate('issuing', 2), authority('old', 2)]
  const days = (cert, ca) => {
    const expiries = chainExpiries({ node: Buffer.concat(cert) }, Buffer.concat(ca))
    return Object.fromEntries(expiries.map(([label, ms]) => [label, Math.round((ms - Date.now()) / DAY_MS)]))
  }
  const leafOf = (ca) => ca.issue({ days: 365 }).cert
  expect(days([leafOf(issuing)], [issuing.pem, root.pem])).toEqual({ node: 365, ca: 2 })
  expect(days([leafOf(issuing)], [issuing.pem])).toEqual({ node: 365, ca: 2 })
  expect(days([leafOf(issuing), issuing.pem], [root.pem])).toEqual({ node: 2, ca: 3_650 })
  expect(days([leafOf(oldRoot)], [oldRoot.pem, root.pem])).toEqual({ node: 365, ca: 2 })
  expect(days([leafOf(root)], [oldRoot.pem, root.pem])).toEqual({ node: 365, ca: 3_650 })
})
