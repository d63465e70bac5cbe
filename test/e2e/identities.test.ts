/** Real nodes and a broker with an organisation's identities: an intermediate CA, alternative names and JSON Web Tokens. */
import { createPrivateKey } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { ISSUER, serveKeys, signingKey } from '../../packages/admin/access/test/issuer.ts'
import { authority } from '../../packages/foundation/rpc/test/certificates.ts'
import { payloadsUpTo, startBroker } from '../harness/broker-process.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const folder = temporaryFolder()
const at = (name) => join(folder.path, name)
const write = (name, data) => (writeFileSync(at(name), data, { mode: 0o600 }), at(name))
const root = authority('root', 3_650)
const team = root.intermediate('team', 365)
/** Other TLS clients need the root. */
const withRoot = { ca: Buffer.concat([team.pem, root.pem]) }
const key = signingKey('one')
const inSeconds = (seconds) => Math.ceil(Date.now() / 1_000) + seconds
const workload = (name, more) =>
  team.issue({ commonName: '', dnsNames: [], withIp: false, uris: [`spiffe://example.org/${name}`], days: 90, ...more })
const patient = { timeoutMs: 60_000, unreachablePatienceMs: 60_000 }
let cluster, jwks, admin, adminFlags, issuers

function writeIdentity(name, ca = team) {
  const server = ca.issue({ commonName: '', usage: 'serverAuth', days: 90 })
  const client = ca.issue({
    commonName: '',
    uris: [`spiffe://example.org/nodes/${name}`],
    usage: 'clientAuth',
    days: 90,
  })
  const encrypted = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' }
  return {
    ca: write(`${name}.ca`, ca === team ? team.pem : Buffer.concat([team.pem, ca.pem])),
    cert: write(`${name}.crt`, server.cert),
    key: write(`${name}.key`, createPrivateKey(server.key).export(encrypted)),
    clientCert: write(`${name}-client.crt`, client.cert),
    clientKey: write(`${name}-client.key`, client.key),
    passphraseFile: write('passphrase', 'secret\n'),
  }
}

function writeAccess(name, more = {}) {
  const users = {
    nodes: { certificates: { uri: 'spiffe://example.org/nodes/*' }, grants: { role: 'node' } },
    admin: { certificates: { uri: 'spiffe://example.org/admin' }, grants: { role: 'admin' } },
    brokers: { jwt: { issuer: 'company', claims: { groups: 'brokers' } }, grants: { role: 'write' } },
    shop: {
      jwt: { issuer: 'company', claims: { sub: 'shop' } },
      grants: { role: 'write', store: 'kv.store', prefix: 'shop/' },
    },
    ...more,
  }
  return write(`${name}.yaml`, JSON.stringify({ issuers, users }))
}

async function https(name, path, options) {
  const request = get(`https://${cluster.adminAddress(name)}${path}`, { agent: false, ...options, ...withRoot })
  const [response] = await once(request, 'response')
  return { status: response.statusCode, body: await text(response) }
}
const bearer = (token) => ({ headers: { authorization: `Bearer ${token}` } })
const problems = async () => JSON.parse((await https('n1', '/cluster/health', workload('admin'))).body).problems
const reported = (code, pattern) =>
  until(code, async () => (await problems()).some((one) => one.code === code && pattern.test(one.message)))
const cleared = (code) => until(`no ${code}`, async () => (await problems()).every((one) => one.code !== code))
const clientWith = (token) => cluster.client({ ...patient, tls: { ca: team.pem }, token })
const start = (name) =>
  cluster.startNode(name, { settings: { tls: writeIdentity(name), auth: { file: writeAccess(name) } } })

beforeAll(async () => {
  jwks = await serveKeys(key)
  issuers = { company: { issuer: ISSUER, audience: 'base-kv', jwksUrl: jwks.url } }
  cluster = await TestCluster.reserve({ nodes: 2, env: allStores })
  for (const name of cluster.names) start(name)
  const tls = workload('admin')
  adminFlags = [
    '--tls-ca',
    write('ca', tls.ca),
    '--tls-cert',
    write('admin.crt', tls.cert),
    '--tls-key',
    write('admin.key', tls.key),
  ]
  admin = cluster.client({ ...patient, tls })
  await admin.put('shop/a', '1')
})

afterAll(async () => {
  await cluster.close()
  jwks.close()
  folder[Symbol.dispose]()
})

describe('nodes', () => {
  test('a token has the grants of its user over gRPC and HTTP, and a refusal is logged with its reason', async () => {
    const shop = clientWith(key.token())
    await shop.put('shop/b', '2')
    await expect(shop.get('other')).rejects.toMatchObject({ code: 'PermissionDenied' })
    expect(await https('n1', '/kv/shop%2Fb', bearer(key.token()))).toEqual({ status: 200, body: '2' })
    await expect(clientWith(key.token({ sub: 'nobody' })).get('shop/b')).rejects.toThrow('no user matches the claims')
    expect((await https('n1', '/stores', bearer(key.token({ aud: 'mail' })))).status).toBe(401)
    await until('the log line', () => cluster.logText('n1').includes('is meant for another audience'))
  })

  test('watches end when their token expires, unless a function supplies the next one', async () => {
    const exp = inSeconds(4)
    const [brief, lasting] = [key.token({ exp }), key.token()]
    const renewing = clientWith(() => (Date.now() < exp * 1_000 ? brief : lasting))
    using kept = renewing.watch({ key: 'shop/watched' })
    const events = https('n1', '/watch?prefix=shop/', bearer(brief))
    const next = kept[Symbol.asyncIterator]().next()
    await expect(Array.fromAsync(clientWith(brief).watch({ prefix: 'shop/' }))).rejects.toThrow('the token expired')
    expect((await events).body).toMatch(/event: ready[^]*event: failure\n.*the token expired/)
    await renewing.put('shop/watched', 'later')
    expect(String(Buffer.from((await next).value.value))).toBe('later')
  })

  test('a failure of the token function is not reported as an unreachable cluster', async () => {
    const token = () => Promise.reject(new Error('no login'))
    const failure = { code: 'TryLater', message: expect.stringContaining('no login') }
    await expect(cluster.client({ tls: { ca: team.pem }, token, timeoutMs: 2_000 }).get('a')).rejects.toMatchObject(
      failure,
    )
  })

  test('a stream moves to a renewed token without interruption, but not to that of another holder', async () => {
    const exp = inSeconds(3)
    const open = (later) => {
      const tokens = [key.token({ exp, sub: 'b1', groups: 'brokers' })]
      const currentToken = () => tokens.shift() ?? key.token({ groups: 'brokers', ...later })
      const channel = openChannel(cluster.rpcAddress('n1'), { tls: { ca: team.pem }, currentToken })
      const stream = { channel, end: undefined }
      channel.bidi('/basekv.v1.KV/Pipeline', { onMessage() {}, onEnd: (error) => (stream.end = error) })
      return stream
    }
    const [same, other] = [open({ sub: 'b1' }), open({ sub: 'b2' })]
    await until('the stream of another holder ends', () => other.end?.reason === 'tokenExpired')
    await same.channel.unary('/basekv.v1.Cluster/Members', Buffer.alloc(0))
    expect(same.end).toBeUndefined()
    for (const { channel } of [same, other]) channel.close()
  })

  test('a user with a prefix learns no other key from describe', async () => {
    await Promise.all(Array.from({ length: 400 }, (_, i) => admin.put(`salary/${i}`, 'x'.repeat(4_000))))
    const described = async (options) => {
      const channel = openChannel(cluster.rpcAddress('n1'), options)
      const request = v1.DescribeRequest.encode({}).finish()
      return channel.unary('/basekv.v1.BaseKVStore/Describe', request).finally(() => channel.close())
    }
    const revealsKey = async (options) => (await described(options)).includes('salary/')
    await until('an administrator sees a key', () => revealsKey({ tls: workload('admin') }))
    expect(await revealsKey({ tls: { ca: team.pem }, token: key.token() })).toBe(false)
  })

  test('status warns of different and invalid access files', async () => {
    writeAccess('n2', { extra: {} })
    await reported('AccessFilesDiffer', /on n1; .* on n2/)
    writeAccess('n2')
    await cleared('AccessFilesDiffer')
    write('n2.yaml', 'users: [')
    await reported('CannotReload', /node n2 cannot load the access file/)
    writeAccess('n2')
    await cleared('CannotReload')
  })

  test('status warns of a CA that expires soon, and of a node that the other could not reconnect to', async () => {
    writeIdentity('n2', authority('unannounced', 2))
    await reported('CertificateExpiring', /node n2: the CA "CN=unannounced"/)
    await reported('CannotConnect', /n1 could not reconnect to n2.*not signed by a trusted CA/)
    expect(cluster.logText('n2')).toContain('a CA certificate expires soon')
    await admin.put('shop/a', 'still served')
    const { stdout } = await cluster.run(['status', ...adminFlags])
    expect(stdout).toMatch(/CannotConnect/)
    const checked = await cluster.run(['node', 'check', '--config', join(cluster.nodeFolder('n2'), 'node.yaml')])
    expect(checked.stderr).toContain('the CA "CN=unannounced"')
    writeIdentity('n2')
    await Promise.all([cleared('CannotConnect'), cleared('CertificateExpiring')])
  })

  test('status names the cause if a new node is missing from the access file', async () => {
    const stranger = await TestCluster.reserve({ nodes: 1 })
    const { cert, key: own } = workload('stranger', { withIp: true })
    const tls = { ca: at('ca'), cert: write('stranger.crt', cert), key: write('stranger.key', own) }
    const settings = {
      node: { name: 'n9' },
      cluster: { name: `test-${cluster.basePort}`, seeds: cluster.endpoints },
      bootstrap: { expect: 0 },
      tls,
    }
    stranger.startNode('n1', { settings })
    const status = ['status', ...adminFlags, '--endpoints', [...cluster.endpoints, ...stranger.endpoints].join()]
    try {
      await until('the cause', async () =>
        /node n9 cannot connect .*no user has the certificate/.test((await cluster.run(status)).stdout),
      )
    } finally {
      await stranger.close()
    }
  })

  test('a node that restarts while the JWKS server is down accepts the known keys', async () => {
    jwks.isDown = true
    await cluster.stop('n2')
    start('n2')
    await until('n2 accepts a token', async () => (await https('n2', '/stores', bearer(key.token()))).status === 200)
    jwks.isDown = false
  })
})

describe('a broker', () => {
  const devices = authority('factory', 3_650).intermediate('line', 365)
  const device = (commonName, ca = devices) => ({ ...ca.issue({ commonName }), ...withRoot, protocolVersion: 5 })
  const withToken = (token) => ({ ...withRoot, username: 'jwt', password: token, protocolVersion: 5 })
  const fleet = { publish: 'devices/%u/#', deny: { publish: 'devices/+/config' }, clientIds: '%u' }
  let broker

  beforeAll(async () => {
    const users = {
      fleet: {
        certificates: { commonName: 'device-*' },
        jwt: { issuer: 'company', claims: { groups: 'devices' } },
        ...fleet,
      },
      shop: { jwt: { issuer: 'company', claims: { sub: 'shop' } }, subscribe: '#', deny: { subscribe: '+/+/secret' } },
    }
    const { cert, key: serverKey } = team.issue({ days: 90 })
    const tls = {
      cert: write('mqtt.crt', cert),
      key: write('mqtt.key', serverKey),
      ca: write('devices.crt', devices.pem),
      clientCertificate: 'optional',
    }
    const config = {
      tls: { ca: at('ca') },
      tokenFile: write('broker.jwt', key.token({ sub: 'b1', groups: ['brokers'] })),
      mqtt: { tls, usersFile: write('users.yaml', JSON.stringify({ issuers, users })) },
    }
    const flags = ['--config', write('broker.yaml', JSON.stringify(config))]
    broker = await startBroker(cluster, { listeners: ['tls', 'wss'], flags })
  })
  afterAll(() => broker?.kill())

  test('one rule gives each device of a fleet its own topics, except the denied ones', async () => {
    const shop = await broker.connect('shop', withToken(key.token()), 'tls')
    await shop.subscribeAsync('devices/#', { qos: 1 })
    for (const filter of ['devices/a/secret', '$share/g/devices/#'])
      await expect(shop.subscribeAsync(filter)).rejects.toThrow('Not authorized')
    const clients = {
      'device-1': await broker.connect('device-1', { ...device('device-1'), username: 'device-2' }, 'tls'),
      'device-2': await broker.connect('device-2', device('device-2'), 'wss'),
      'device-3': await broker.connect('device-3', withToken(key.token({ sub: 'device-3', groups: 'devices' })), 'tls'),
    }
    for (const [name, client] of Object.entries(clients)) {
      for (const topic of [`devices/${name}/config`, 'devices/device-9/state'])
        await expect(client.publishAsync(topic, 'refused', { qos: 1 })).rejects.toThrow('Not authorized')
      await client.publishAsync(`devices/${name}/secret`, 'hidden', { qos: 1 })
      await client.publishAsync(`devices/${name}/state`, name, { qos: 1 })
    }
    expect(await payloadsUpTo(shop, 'device-3')).toEqual(Object.keys(clients))
    expect(await broker.metrics()).toContain('base_kv_certificate_expiry_timestamp_seconds{certificate="mqtt.tls.ca"}')
  })

  test.each([
    ['another ID', () => device('device-5'), 'may not use this client ID'],
    ['an unknown name', () => device('printer'), 'no user has the certificate'],
    ['another CA', () => device('device-4', team), 'is not signed by a trusted CA'],
    ['an expired token', () => withToken(key.token({ exp: inSeconds(-9) })), 'the token expired'],
    ['a forged token', () => withToken(signingKey('one').token()), 'wrong signature'],
  ])('a client with %s is refused', async (_what, options, reason) => {
    await expect(broker.connect('device-4', options(), 'tls')).rejects.toThrow()
    await until('the log line', () => broker.cli.stdout.includes(reason))
  })

  test('a connection ends when its token expires', async () => {
    const client = await broker.connect('brief', withToken(key.token({ exp: inSeconds(3) })), 'tls')
    const [packet] = await once(client, 'disconnect')
    expect(packet).toMatchObject({ reasonCode: 0x87, properties: { reasonString: expect.stringContaining('expired') } })
  })
})
