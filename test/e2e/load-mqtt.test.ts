/** `load --mqtt` against plain aedes brokers that share their state in memory. mqtt-cluster.test.ts runs it on a cluster. */
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createServer as createTlsServer, type TlsOptions } from 'node:tls'
import { afterEach, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { Aedes, type AedesOptions } from 'aedes'
import memory from 'aedes-persistence'
import { parseBrokers } from '../../packages/app/cli/src/load/mqtt-settings.ts'
import { issueCertificate } from '../../packages/app/cli/src/security/issue-certificate.ts'
import { runCli, startCli } from '../harness/cli.ts'

const SMALL = '--subscribers 4 --filters 3 --publishers 2 --rate 100 --timeout 30s'.split(' ')
const cleanUps: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp()
})

async function listen(server: Server) {
  const sockets = new Set<Socket>()
  server.on('connection', (socket: Socket) => sockets.add(socket.on('error', () => {})))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const kill = () => {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
  cleanUps.push(kill)
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, kill }
}

/** Each listener stands for one broker of a cluster. */
async function startBroker(options: AedesOptions = {}) {
  const persistence = memory()
  const aedes = await Aedes.createBroker({ persistence, ...options })
  cleanUps.push(() => new Promise<void>((resolve) => aedes.close(resolve)))
  const topics: string[] = []
  aedes.on('publish', ({ topic, payload }, client) => void (client && payload.length > 0 && topics.push(topic)))
  return {
    aedes,
    topics,
    listen: (tls?: TlsOptions) => listen(tls ? createTlsServer(tls, aedes.handle) : createServer(aedes.handle)),
    stored: async () => ({
      sessions: (await persistence.countOffline()).clientsCount,
      retained: (await persistence.createRetainedStream('#').toArray()).map(({ topic }) => topic),
    }),
  }
}

async function fileWith(text: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'load-mqtt-'))
  cleanUps.push(() => rm(folder, { recursive: true }))
  await writeFile(join(folder, 'file'), text)
  return join(folder, 'file')
}

const args = (brokers: string, ...more: string[]) => ['load', '--mqtt', brokers, ...SMALL, ...more]
const load = (brokers: string, ...more: string[]) =>
  runCli(args(brokers, '--duration', '200ms', ...more), { inProcess: true })

test('it skips a broker that is down, survives the loss of another, and cleans up after SIGTERM', async () => {
  const broker = await startBroker()
  const [down, dying, surviving] = [await broker.listen(), await broker.listen(), await broker.listen()]
  down.kill()
  const others = {
    cmd: 'publish',
    topic: 'site/0000001/state',
    payload: 'x',
    qos: 0,
    retain: true,
    dup: false,
  } as const
  await new Promise((resolve) => broker.aedes.publish(others, resolve))
  const brokers = [down, dying, surviving].map(({ address }) => address).join()
  const running = startCli(args(brokers, '--prefix', 'site', '--duration', '1h'))
  cleanUps.push(() => running.child.kill('SIGKILL'))
  await until('all topics are retained', async () => (await broker.stored()).retained.length === 13)
  expect((await broker.stored()).sessions).toBe(4)
  const back = new Set<string>()
  broker.aedes.on('clientReady', ({ id }) => back.add(id))
  dying.kill()
  await until('its clients have reconnected', () => back.size === 3)
  const before = broker.topics.length
  await until('more is published', () => broker.topics.length > before + 20)
  running.child.kill('SIGTERM')
  const { code, stdout, stderr } = await running.ended
  expect([code, stderr]).toEqual([130, `starting without ${down.address}: not available\n`])
  expect(JSON.parse(stdout)).toMatchObject({ errors: 0, reconnects: 3 })
  expect(broker.topics.filter((topic) => !topic.startsWith('site/base-kv-load/'))).toEqual([])
  expect(await broker.stored()).toEqual({ sessions: 0, retained: [others.topic] })
})

test('--clean deletes what a killed run has left', async () => {
  const broker = await startBroker()
  const { address } = await broker.listen()
  const running = startCli(args(address))
  cleanUps.push(() => running.child.kill('SIGKILL'))
  await until('messages are retained', async () => (await broker.stored()).retained.length > 3)
  running.child.kill('SIGKILL')
  await until('its clients are gone', () => broker.aedes.connectedClients === 0)
  expect((await broker.stored()).sessions).toBe(4)
  expect(JSON.parse((await load(address, '--clean')).stdout)).toEqual({ sessions: 4, topics: 12 })
  expect(await broker.stored()).toEqual({ sessions: 0, retained: [] })
})

test('it uses TLS and a password from a file or the environment, and names what is refused', async () => {
  const ca = await issueCertificate({ name: 'ca', days: 1, nowMs: Date.now() })
  const { cert, key } = await issueCertificate({ name: 'b', hosts: ['127.0.0.1'], days: 1, nowMs: Date.now() }, ca)
  const broker = await startBroker({
    authenticate: (_client, user, password, done) => done(null, user === 'u' && String(password) === ' secret '),
    authorizeSubscribe: (_client, asked, done) => done(null, asked.topic.startsWith('closed/') ? null : asked),
  })
  const url = `mqtts://${(await broker.listen({ cert, key })).address}`
  const trust = ['--mqtt-ca', await fileWith(ca.cert)]
  const login = ['--mqtt-user', 'u', '--mqtt-password-file', await fileWith(' secret \n')]
  const result = JSON.parse((await load(url, ...trust, ...login)).stdout)
  expect(result).toMatchObject({ published: broker.topics.length, received: broker.topics.length, errors: 0 })
  expect(result.published).toBeGreaterThan(0)
  expect(result.published).toBeLessThanOrEqual(20)
  const env = { BASE_KV_MQTT_USER: 'u', BASE_KV_MQTT_PASSWORD: ' secret ' }
  expect(await runCli(args(url, ...trust, '--clean'), { env, inProcess: true })).toMatchObject({ code: 0 })
  for (const [more, message] of [
    [login, 'is not trusted'],
    [trust, 'refused the connection: not authorized'],
    [[...trust, ...login, '--prefix', 'closed/'], 'refused the filter "closed/base-kv-load/'],
  ] as const) {
    expect(await load(url, ...more)).toMatchObject({ code: 78, stderr: expect.stringContaining(message) })
  }
  expect(await broker.stored()).toEqual({ sessions: 0, retained: [] })
})

test('it gives up on a silent server', async () => {
  const { address } = await listen(createServer())
  expect(await load(address, '--timeout', '100ms')).toMatchObject({
    code: 69,
    stderr: expect.stringContaining(`broker ${address}: no answer for 100 ms`),
  })
})

test('when all brokers die, it reports errors and says how to clean up', async () => {
  const broker = await startBroker()
  const { address, kill } = await broker.listen()
  broker.aedes.on('publish', () => broker.topics.length === 1 && kill())
  const { code, stdout, stderr } = await load(address, '--timeout', '2s')
  expect(JSON.parse(stdout).errors).toBeGreaterThan(0)
  expect([code, stderr]).toEqual([69, expect.stringContaining('repeat the command with --clean')])
})

test('bad options are refused before it connects', async () => {
  let connections = 0
  const { address } = await listen(createServer((socket) => (connections++, socket.destroy())))
  for (const [line, message] of [
    [args(address, '--keys', '5'), '--keys'],
    [args(address, '--prefix', 'a/#'), 'cannot start a topic'],
    [args(address, '--subscribers', '10000', '--filters', '1000'), 'exceeds'],
    [args(address, '--mqtt-password-file', await fileWith('secret')), 'requires a user name'],
    [args(address, '--mqtt-ca', 'ca.pem'), 'requires TLS'],
    [args(`ws://${address}`), 'is not a broker address'],
    [args(`mqtt://u:secret@${address}`), 'must not contain credentials'],
    [['load', '--subscribers', '5', '--endpoints', address], 'requires --mqtt'],
  ] as const) {
    const { code, stderr } = await runCli(line, { inProcess: true })
    expect([code, stderr]).toEqual([2, expect.stringContaining(message)])
    expect(stderr).not.toContain('secret')
  }
  expect(connections).toBe(0)
})

test('broker addresses have default ports', () => {
  const parsed = (list: string | true) => parseBrokers(list).map(({ host, port, isTls }) => `${host} ${port} ${isTls}`)
  expect(parsed(true)).toEqual([1883, 1884, 1885].map((port) => `127.0.0.1 ${port} false`))
  expect(parsed('a, mqtts://b/,mqtt://[::1]:9')).toEqual(['a 1883 false', 'b 8883 true', '::1 9 false'])
  for (const bad of ['', '1883', 'a:0', 'a:70000', 'a,,b']) expect(() => parsed(bad)).toThrow('not a broker address')
})
