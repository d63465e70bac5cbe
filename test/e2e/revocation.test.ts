/** Every kind of credential against every way of withdrawing it, as the table in docs/security.md lists them. */
import { once } from 'node:events'
import { renameSync, writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { get } from 'node:https'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { hashToken } from '@base-kv/access'
import { hashPassword } from '@base-kv/mqtt-broker'
import { openChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { serveKeys, signingKey } from '../../packages/admin/access/test/issuer.ts'
import { authority } from '../../packages/foundation/rpc/test/certificates.ts'
import { type BrokerProcess, startBroker } from '../harness/broker-process.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'

interface Credential {
  readonly name: string
  readonly tls?: { readonly cert: Buffer; readonly key: Buffer }
  /** A token or a password. */
  readonly secret?: string
}

const BRIEF_SECONDS = 12
const root = authority('root', 365)
const ca = root.pem
/** What `save` writes into the files of the node and the broker. */
const cas = new Map([['root', ca]])
const issuers: Record<string, object> = {}
const nodeUsers: Record<string, object> = {
  nodes: { certificates: 'node', grants: { role: 'node' } },
  broker: { certificates: 'broker', grants: { role: 'write' } },
}
const brokerUsers: Record<string, object> = {}
const resources: { close(): void }[] = []
let cluster: TestCluster
let broker: BrokerProcess
let count = 0

function write(name: string, data: string | Buffer | object): string {
  const path = join(cluster.folder, name)
  writeFileSync(`${path}.new`, typeof data === 'string' || Buffer.isBuffer(data) ? data : JSON.stringify(data))
  renameSync(`${path}.new`, path)
  return path
}

const save = () => ({
  ca: write('ca.crt', Buffer.concat([...cas.values()])),
  access: write('access.yaml', { issuers, users: nodeUsers }),
  users: write('users.yaml', { issuers, users: brokerUsers }),
})

function writeKeyPair(file: string, commonName = file): { cert: string; key: string } {
  const { cert, key } = root.issue({ commonName, days: 90 })
  return { cert: write(`${file}.crt`, cert), key: write(`${file}.key`, key) }
}

function setUser(name: string, login: object): void {
  if (!('password' in login)) nodeUsers[name] = { ...login, grants: { role: 'write' } }
  if (!('tokens' in login)) brokerUsers[name] = { ...login, publish: '#' }
}

function removeUser({ name }: Credential): void {
  delete nodeUsers[name]
  delete brokerUsers[name]
}

/** It has its own root and intermediate CA. The servers list the root, and with `isListed` the other too. */
function certificate({ days = 1, caDays = 1, isListed = true } = {}): Credential {
  const name = `device${++count}`
  const own = authority(`root of ${name}`)
  const issued = own.intermediate(`CA of ${name}`, caDays).issue({ commonName: name, days })
  cas.set(name, Buffer.concat(isListed ? [own.pem, issued.ca] : [own.pem]))
  setUser(name, { certificates: name })
  return { name, tls: { cert: Buffer.concat([issued.cert, issued.ca]), key: issued.key } }
}

async function secret(kind: 'token' | 'password', name = `user${++count}`): Promise<Credential> {
  const text = `secret-${++count}`
  setUser(name, kind === 'token' ? { tokens: hashToken(text) } : { password: await hashPassword(text) })
  return { name, secret: text }
}

/** It has its own issuer. `publish` replaces the issuer's keys. */
async function jwt(source: 'keysFile' | 'jwksUrl' = 'keysFile', seconds = 3_600) {
  const [name, key] = [`holder${++count}`, signingKey('key')]
  const server = await serveKeys()
  resources.push(server)
  const publish = (...keys: object[]): void => {
    server.keys = keys.map((jwk) => ({ jwk }))
    write(name, { keys })
  }
  publish(key.jwk)
  issuers[name] = { issuer: name, audience: 'base-kv', [source]: source === 'keysFile' ? name : server.url }
  setUser(name, { jwt: { issuer: name } })
  const token = key.token({ iss: name, sub: name, exp: Math.floor(Date.now() / 1_000) + seconds })
  return { name, secret: token, jwk: key.jwk, publish, server }
}

/** Opens a connection that stays open. @returns tells whether it has ended @throws if it is refused */
type Entrance = (credential: Credential) => Promise<() => boolean>

const overGrpc: Entrance = async ({ tls, secret: token }) => {
  // Only the node may end the stream. By default, the channel drops a node that is silent for 2 s.
  const options = { tls: { ca, ...tls }, stuckMs: 600_000, ...(token && { token }) }
  const channel = openChannel(cluster.rpcAddress('n1'), options)
  let hasEnded = false
  channel.bidi('/basekv.v1.KV/Pipeline', { onMessage() {}, onEnd: () => (hasEnded = true) })
  resources.push(channel)
  await channel.unary('/basekv.v1.BaseKVStore/Describe', Buffer.alloc(0))
  if (hasEnded) throw new Error('the stream was refused')
  return () => hasEnded
}

const overHttp: Entrance = async ({ tls, secret: token }) => {
  const headers = token ? { authorization: `Bearer ${token}` } : {}
  const request = get(`https://${cluster.adminAddress('n1')}/watch?prefix=a`, { agent: false, ca, ...tls, headers })
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  response.on('error', () => {}).resume()
  resources.push({ close: () => request.destroy() })
  if (response.statusCode !== 200) throw new Error(`HTTP ${response.statusCode}`)
  return () => response.closed
}

const overMqtt =
  (listener: 'tls' | 'wss'): Entrance =>
  async ({ name, tls, secret: password }) => {
    const options = { ca, ...tls, clean: true, ...(password && { username: name, password }) }
    const client = await broker.connect(`client${++count}`, options, listener)
    return () => !client.connected
  }

const NODE = { gRPC: overGrpc, HTTP: overHttp }
const BROKER = { MQTT: overMqtt('tls'), WebSocket: overMqtt('wss') }
type Entrances = Readonly<Record<string, Entrance>>
const ALL: Entrances = { ...NODE, ...BROKER }

const enter = (credential: Credential, entrances = ALL) =>
  Promise.all(
    Object.entries(entrances).map(async ([name, open]) => ({
      name,
      open,
      hasEnded: await until(`${name} admits it`, () => open(credential)),
    })),
  )

/** @param kept the entrances at which an open connection outlasts the withdrawal */
function row<C extends Credential>(
  title: string,
  issue: () => C | Promise<C>,
  withdraw: (credential: C) => unknown,
  { at = ALL, kept = {} }: { at?: Entrances; kept?: Entrances } = {},
): void {
  test.concurrent(title, async () => {
    const credential = await issue()
    save()
    const connections = await enter(credential, at)
    await withdraw(credential)
    save()
    for (const { name, open, hasEnded } of connections) {
      if (!(name in kept)) await until(`${name} ends the open connection`, hasEnded)
      await until(`${name} refuses a new connection`, () =>
        open(credential).then(
          () => false,
          () => true,
        ),
      )
      expect(hasEnded()).toBe(!(name in kept))
    }
  })
}

let bystanders: Awaited<ReturnType<typeof enter>>

beforeAll(async () => {
  cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
  const valid = [certificate(), await jwt()]
  const files = save()
  cluster.startNode('n1', {
    settings: { tls: { ca: files.ca, ...writeKeyPair('node') }, auth: { file: files.access } },
  })
  const tls = { ca: files.ca, ...writeKeyPair('broker') }
  const config = { tls, mqtt: { tls: { ...tls, clientCertificate: 'optional' }, usersFile: files.users } }
  broker = await startBroker(cluster, { listeners: ['tls', 'wss'], flags: ['--config', write('broker.yaml', config)] })
  bystanders = (await Promise.all(valid.map((one) => enter(one)))).flat()
})

afterAll(async () => {
  for (const one of resources) one.close()
  await broker?.kill()
  await cluster.close()
})

type Jwt = Awaited<ReturnType<typeof jwt>>
const KEY_WITHDRAWALS: Record<string, (credential: Jwt) => void> = {
  'key is replaced': ({ publish }) => publish(signingKey('next').jwk),
  'key set is emptied': ({ publish }) => publish(),
  'key may no longer verify': ({ publish, jwk }) => publish({ ...jwk, key_ops: ['encrypt'] }),
}

describe('withdrawn without a signal', () => {
  const brief = BRIEF_SECONDS / 86_400
  const wait = (): void => {}
  row('a certificate that expires', () => certificate({ days: brief }), wait, { kept: ALL })
  row('a certificate whose CA expires', () => certificate({ caDays: brief }), wait, { kept: ALL })
  row('a JWT that expires', () => jwt('keysFile', BRIEF_SECONDS), wait)
  row('a certificate whose user is removed', certificate, removeUser)
  row('a certificate whose name is removed', certificate, ({ name }) => setUser(name, { certificates: [] }))
  row('a certificate whose CA is removed', certificate, ({ name }) => cas.delete(name), { kept: NODE })
  for (const [kind, at] of [
    ['token', NODE],
    ['password', BROKER],
  ] as const) {
    row(`a ${kind} whose user is removed`, () => secret(kind), removeUser, { at })
    row(
      `a ${kind} that is replaced`,
      () => secret(kind),
      ({ name }) => secret(kind, name),
      { at },
    )
  }
  row('a JWT whose user is removed', jwt, removeUser)
  row('a JWT whose claims no longer match', jwt, ({ name }) =>
    setUser(name, { jwt: { issuer: name, claims: { sub: 'x' } } }),
  )
  row('a JWT whose issuer is removed', jwt, (one) => [removeUser(one), delete issuers[one.name]])
  row('a JWT whose audience is changed', jwt, ({ name }) => (issuers[name] = { ...issuers[name], audience: 'x' }))
  row('a JWT whose key file is blank', jwt, ({ name }) => write(name, ''))
  row('a JWT whose user is removed while its key file is corrupt', jwt, (one) => [
    write(one.name, '{'),
    removeUser(one),
  ])
  for (const [how, withdraw] of Object.entries(KEY_WITHDRAWALS)) row(`a JWT whose ${how}`, jwt, withdraw)
  row(
    'one certificate of a fleet',
    () => {
      setUser('fleet', { certificates: { commonName: 'fleet-*' } })
      return { name: 'fleet-17', tls: root.issue({ commonName: 'fleet-17' }) }
    },
    ({ name }) => {
      nodeUsers.blocked = { certificates: name }
      brokerUsers.blocked = { certificates: name, clientIds: [] }
    },
  )
})

describe('withdrawn at a JWKS server, which SIGHUP has fetched early', () => {
  for (const [how, withdraw] of Object.entries(KEY_WITHDRAWALS)) {
    row(
      `a JWT whose ${how}`,
      () => jwt('jwksUrl'),
      (credential) => {
        withdraw(credential)
        cluster.signal('n1', 'SIGHUP')
        broker.cli.child.kill('SIGHUP')
      },
    )
  }
})

describe('with an intermediate CA that only the client has', () => {
  row(
    'a certificate whose root CA is removed',
    () => certificate({ isListed: false }),
    ({ name }) => cas.delete(name),
    { kept: NODE },
  )
})

describe('afterwards', () => {
  test('the connections with valid credentials are still open', () => {
    expect(bystanders.filter(({ hasEnded }) => hasEnded()).map(({ name }) => name)).toEqual([])
  })

  test.each(['TLSv1.2', 'TLSv1.3'] as const)(
    'no %s session is resumed, which would skip the checks',
    async (maxVersion) => {
      const ofNode = [cluster.rpcAddress('n1'), cluster.adminAddress('n1')].map((one) => Number(one.split(':')[1]))
      for (const port of [...ofNode, broker.port('tls'), broker.port('wss')]) {
        const options = { host: '127.0.0.1', port, maxVersion, ...root.issue() }
        const first = connect(options).resume()
        const [session] = await (maxVersion === 'TLSv1.3'
          ? once(first, 'session')
          : once(first, 'secureConnect').then(() => [first.getSession()]))
        const second = connect({ ...options, session })
        await once(second, 'secureConnect')
        const isResumed = second.isSessionReused()
        for (const socket of [first, second]) socket.destroy()
        expect(isResumed).toBe(false)
      }
    },
  )

  test('one JWT of a fleet can be denied all topics', async () => {
    const { name, secret: password } = await jwt()
    brokerUsers.denied = { jwt: { issuer: name, claims: { sub: name } }, deny: { publish: '#', subscribe: '#' } }
    save()
    const options = { ca, username: name, password, protocolVersion: 5 } as const
    const client = await until('it connects', () => broker.connect(name, options, 'tls'))
    await expect(client.publishAsync('a', 'b', { qos: 1 })).rejects.toThrow('Not authorized')
  })

  test('a reload that failed succeeds once the key file is repaired', async () => {
    const credential = await jwt()
    write(credential.name, '{')
    save()
    const errors = () =>
      [cluster.logText('n1'), broker.cli.stdout].map(
        (log) => log.split(`cannot use issuers.${credential.name}.`).length - 1,
      )
    await until('both fail', () => !errors().includes(0))
    credential.publish(credential.jwk)
    await enter(credential)
    expect(errors()).toEqual([1, 1])
  })

  test('during a JWKS outage, the library fails with TryLater for an unknown key', async () => {
    const credential = await jwt('jwksUrl')
    credential.server.isDown = true
    save()
    await until('the outage', () =>
      overHttp(credential).then(
        () => false,
        ({ message }: Error) => message === 'HTTP 503',
      ),
    )
    const client = cluster.client({ tls: { ca }, token: credential.secret, timeoutMs: 2_000 })
    const failure = { code: 'TryLater', message: expect.stringContaining('keys cannot be loaded') }
    const calls = [
      client.get('a'),
      client.put('a', 'b'),
      client.describe(),
      Array.fromAsync(client.watch({ key: 'a' })),
    ]
    const errors = await Promise.all(calls.map((call) => call.catch(({ code, message }) => ({ code, message }))))
    expect(errors).toEqual(calls.map(() => failure))
  })

  test('an access file that needs a new node certificate is loaded when that arrives', async () => {
    const credential = await secret('token')
    nodeUsers.nodes = { certificates: 'renamed', grants: { role: 'node' } }
    save()
    await until('the refusal', () => cluster.logText('n1').includes('does not grant the role node'))
    writeKeyPair('node', 'renamed')
    expect(await enter(credential, { overGrpc })).toHaveLength(1)
  })
})
