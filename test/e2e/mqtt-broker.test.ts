/** `base-kv mqtt start` as a process, with real clients. */
import { once } from 'node:events'
import { copyFileSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { connect as connectTcp, type Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { openBrokerState } from '@base-kv/state-client'
import { freePorts, until } from '@base-kv/test-kit'
import mqtt, { type IClientOptions, type MqttClient } from 'mqtt'
import * as mqttPacket from 'mqtt-packet'
import { WebSocket } from 'ws'
import { hashPassword } from '../../packages/app/mqtt-broker/src/index.ts'
import type { RunningCli } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'

type TestClient = MqttClient & { received: string[] }

let cluster: TestCluster
const brokers: RunningCli[] = []
const clients: MqttClient[] = []
const path = (name: string) => join(cluster.folder, name)
const password = await hashPassword('secret', 10)

beforeAll(async () => {
  cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
})
afterEach(() => {
  for (const client of clients.splice(0)) client.end(true)
})
afterAll(async () => {
  for (const { child } of brokers) child.kill('SIGKILL')
  await cluster.close()
})

async function startBroker(protocols: string[], flags: string[] = [], env = {}) {
  const [admin, ...ports] = (await freePorts(1 + protocols.length)).map((port) => `127.0.0.1:${port}`)
  const address = Object.fromEntries(protocols.map((protocol, i) => [protocol, ports[i]!]))
  const listeners = protocols.flatMap((protocol) => [`--${protocol}`, address[protocol]!])
  const cli = cluster.spawn(['mqtt', 'start', '--admin', admin!, ...listeners, ...flags], { env, withinMs: 600_000 })
  brokers.push(cli)
  const get = (route: string) => fetch(`http://${admin}${route}`)
  return {
    cli,
    address,
    get,
    metrics: async () => (await get('/metrics')).text(),
    ready: () => until('the broker is ready', async () => (await get('/readyz')).ok),
    async connect({ protocol = 'mqtt', ...options }: IClientOptions = {}): Promise<TestClient> {
      const url = `${protocol}://${address[{ mqtt: 'tcp', mqtts: 'tls' }[protocol as string] ?? protocol]}`
      const client = Object.assign(mqtt.connect(url, { reconnectPeriod: 0, ...options }), { received: [] as string[] })
      clients.push(client.on('message', (topic, payload) => client.received.push(`${topic} ${String(payload)}`)))
      await new Promise((resolve, reject) => client.once('connect', resolve).on('error', reject))
      return client
    },
  }
}

const receivedUpTo = (client: TestClient, last: string) =>
  until(`"${last}" arrives`, () => client.received.includes(last) && client.received)
const closed = (client: MqttClient) => until('the connection closes', () => !client.connected)
const grants = (client: MqttClient, ...filters: string[]) =>
  new Promise((resolve) => {
    client.on('packetreceive', (packet) => packet.cmd === 'suback' && resolve(packet.granted))
    client.subscribe(filters, { qos: 1 }, () => {})
  })
const will = (topic: string) => ({ will: { topic, payload: Buffer.from('gone'), qos: 1 as const } })
const connectPacket = mqttPacket.generate({ cmd: 'connect', clientId: '', clean: true })

let open: Awaited<ReturnType<typeof startBroker>>

describe('without users', () => {
  async function openSocket(): Promise<Socket> {
    const socket = connectTcp(Number(open.address.tcp!.split(':')[1]), '127.0.0.1').on('error', () => {})
    await once(socket.resume(), 'connect')
    return socket
  }

  async function openWebSocket(protocols = ['mqtt'], options = {}): Promise<WebSocket> {
    const socket = new WebSocket(`ws://${open.address.ws}/mqtt`, protocols, options)
    await once(socket, 'open')
    return socket.on('error', () => {})
  }

  beforeAll(async () => {
    const env = { BASE_KV_MQTT_PENDING_CONNECTIONS_MAX: '4', BASE_KV_MQTT_CONNECT_TIMEOUT_MS: '10m' }
    open = await startBroker(['tcp', 'ws'], ['--id', 'open'], env)
    await until('it waits', () => open.cli.stdout.includes('waiting for the cluster'))
    const whileWaiting = [(await open.get('/healthz')).status, (await open.get('/readyz')).status]
    cluster.startNode('n1')
    await open.ready()
    expect(whileWaiting).toEqual([200, 503])
  })

  test('a taken port, a duplicate ID and a bad setting exit with 78 and name the setting', async () => {
    const [tcp, admin] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
    for (const [flags, message] of [
      [['--tcp', open.address.tcp!], /mqtt.tcp.bind: port \d+ is taken/],
      [['--tcp', tcp!, '--id', 'open'], /mqtt.id is "open", which another running broker uses/],
      [['--tcp', 'nowhere'], /mqtt.tcp.bind is "nowhere"/],
    ] as const) {
      const ended = await cluster.run(['mqtt', 'start', '--admin', admin!, ...flags])
      expect(ended).toMatchObject({ code: 78, stderr: expect.stringMatching(message) })
    }
  })

  test('reserved topics are closed to messages and wills', async () => {
    for (const topic of ['$SYS/open/heartbeat', '$shared/g/member/a']) {
      await expect(open.connect(will(topic))).rejects.toMatchObject({ code: 5 })
      await (await open.connect()).publishAsync(topic, 'x', { qos: 1 })
      await expect(
        (await open.connect({ protocolVersion: 5 })).publishAsync(topic, 'x', { qos: 1 }),
      ).rejects.toMatchObject({ code: 0x87 })
    }
    expect(await open.metrics()).toContain('base_kv_mqtt_discarded_total{reason="not_authorized"} 4\n')
  })

  test('mqtt.disconnectOnRefusal closes the connection over a refused message', async () => {
    const strict = await startBroker(['tcp'], [], { BASE_KV_MQTT_DISCONNECT_ON_REFUSAL: 'true' })
    await strict.ready()
    await closed((await strict.connect()).publish('$SYS/x', 'x'))
    expect(await strict.metrics()).toContain('base_kv_mqtt_discarded_total{reason="not_authorized"} 0\n')
  })

  test('a metric and a log line name the client whose queue is full', async () => {
    const small = await startBroker(['tcp'], [], { BASE_KV_MQTT_QUEUE_MAX: '1' })
    await small.ready()
    const away = await small.connect({ clientId: 'away', clean: false })
    await away.subscribeAsync('overflow', { qos: 1 })
    await away.endAsync()
    const source = await small.connect()
    for (const payload of ['1', '2', '3']) await source.publishAsync('overflow', payload, { qos: 1 })
    expect(await small.metrics()).not.toContain('client="away"')
    // This ends the growth of its backlog, as a long absence does.
    const state = openBrokerState({ endpoints: cluster.endpoints })
    await state.inboxes.attach({ tenant: 'mqtt', client: 'away', allowsBacklog: false }).finally(() => state.close())
    for (const payload of ['4', '5']) await source.publishAsync('overflow', payload, { qos: 1 })
    expect(await small.metrics()).toContain('base_kv_mqtt_overflows_total{client="away",limit="queue"} 2\n')
    await until('the warning', () => /^(?=.*queue is full).*"client":"away"/m.test(small.cli.stdout))
  })

  test('idle sockets make way for clients, and a CONNECT without end is cut off', async () => {
    const idle: Socket[] = []
    for (let i = 0; i < 4; i++) idle.push(await openSocket())
    await open.connect()
    await until('the oldest is closed', () => idle[0]!.closed)
    expect(idle.map((socket) => socket.closed)).toEqual([true, false, false, false])

    idle[1]!.write(Buffer.concat([Buffer.from([0x10, 0xff, 0xff, 0x7f]), Buffer.alloc(1_000_000)]))
    await until('the large one is closed', () => idle[1]!.closed)
    for (const socket of idle) socket.destroy()
    expect(await open.metrics()).toContain('base_kv_mqtt_dropped_connections_total{reason="pending_max"} 1\n')
  })

  test('WebSocket refuses foreign origins, other subprotocols, text and oversized messages', async () => {
    await expect(openWebSocket(['mqtt'], { origin: 'https://site.example' })).rejects.toThrow('403')
    await expect(openWebSocket(['chat'])).rejects.toThrow('400')
    for (const bad of ['text', Buffer.alloc(16 * 1024 * 1024 + 1, 0xc0)]) {
      const socket = await openWebSocket(['chat', 'mqtt'], { origin: 'http://localhost:3000' })
      socket.send(connectPacket)
      const [connack] = await once(socket, 'message')
      expect([socket.protocol, [...connack]]).toEqual(['mqtt', [0x20, 2, 0, 0]])
      socket.send(bad)
      await until('it is closed', () => socket.readyState === WebSocket.CLOSED)
    }
    await until('both are logged', () => /not binary[^]*Max payload size/.test(open.cli.stdout))
  })

  test('sockets that never send CONNECT, and WebSocket clients that stop reading, are disconnected', async () => {
    const env = { BASE_KV_MQTT_DRAIN_TIMEOUT_MS: '200ms', BASE_KV_MQTT_CONNECT_TIMEOUT_MS: '3s' }
    const strict = await startBroker(['ws'], [], env)
    await strict.ready()
    const silent = connectTcp(Number(strict.address.ws!.split(':')[1]), '127.0.0.1').on('error', () => {})
    const stalled = await strict.connect({ protocol: 'ws', keepalive: 0 })
    await stalled.subscribeAsync('bulk')
    ;(stalled.stream as unknown as { unpipe(): void }).unpipe()
    const publisher = await open.connect()
    await until('the reader is dropped', async () => {
      await publisher.publishAsync('bulk', Buffer.alloc(1_000_000), { qos: 1 })
      return strict.cli.stdout.includes('drain timeout')
    })
    await until('the silent one is closed', () => silent.resume().closed)
    expect(await strict.metrics()).toContain('{reason="connect_timeout"} 1\n')
    strict.cli.child.kill('SIGINT')
    expect(await strict.cli.ended).toMatchObject({ code: 0 })
  })

  test('SIGTERM keeps acknowledged messages, publishes wills, leaves groups and exits with 0', async () => {
    const leaving = await startBroker(['tcp'])
    await leaving.ready()
    const watcher = await open.connect({ clientId: 'watcher', clean: false })
    await watcher.subscribeAsync('stop/#', { qos: 1 })
    const client = await leaving.connect(will('stop/will'))
    await client.subscribeAsync('$share/g/work')
    const acknowledged: string[] = []
    for (let i = 0; i < 300; i++) {
      client.publish('stop/n', `${i}`, { qos: 1 }, (error) => {
        if (!error && acknowledged.push(`stop/n ${i}`) === 1) leaving.cli.child.kill('SIGTERM')
      })
    }
    expect(await leaving.cli.ended).toMatchObject({ code: 0, stdout: expect.stringContaining('"msg":"stopped"') })
    expect((await receivedUpTo(watcher, 'stop/will gone')).slice(0, acknowledged.length)).toEqual(acknowledged)
    await until(
      'the group is empty',
      async () =>
        !(await cluster.ok(['mqtt', 'subscription', 'match', 'work'], { inProcess: true })).includes('mqttjs'),
    )
  })
})

describe('with users', () => {
  let broker: typeof open
  const as = (username: string, options: IClientOptions = {}) =>
    broker.connect({ username, password: 'secret', ...options })
  const users = {
    root: { password, publish: ['#'], subscribe: ['#'] },
    alice: { password, publish: ['home/#'], subscribe: ['home/#'] },
    bob: { password, publish: ['bob/#'], subscribe: ['bob/#'] },
    tv: { password, clientIds: ['tv-*'] },
  }
  const reloads = () => broker.cli.stdout.split('"reloaded mqtt.usersFile"').length
  async function reloadAfter(change: () => unknown): Promise<void> {
    const before = reloads()
    await change()
    await until('the users are reloaded', () => reloads() > before)
  }
  async function issueCertificate(directory: string): Promise<Buffer> {
    await cluster.ok(['cert', 'ca', '--dir', path(directory)])
    await cluster.ok(['cert', 'node', 'b', '--host', 'localhost', '--dir', path(directory)])
    for (const name of ['b.crt', 'b.key']) copyFileSync(path(`${directory}/${name}`), path(name))
    return readFileSync(path(`${directory}/ca.crt`))
  }
  let ca: Buffer

  beforeAll(async () => {
    ca = await issueCertificate('first')
    writeFileSync(path('users.yaml'), JSON.stringify({ users }), { mode: 0o640 })
    const flags = ['--users', path('users.yaml'), '--listener-cert', path('b.crt'), '--listener-key', path('b.key')]
    broker = await startBroker(['tcp', 'tls', 'ws', 'wss'], flags)
    await broker.ready()
  })

  test.each(['mqtt', 'mqtts', 'ws', 'wss'] as const)('%s carries a large message', async (protocol) => {
    const client = await as('alice', { protocol, ca })
    const payload = protocol.repeat(500_000)
    await client.subscribeAsync('home/large', { qos: 2 })
    await client.publishAsync('home/large', payload, { qos: 2 })
    await until('it arrives', () => client.received[0] === `home/large ${payload}`)
    await expect(as('alice', { protocol, ca, password: 'wrong' })).rejects.toMatchObject({ code: 4 })
  })

  test('CONNECT is refused for unknown users, reserved IDs and forbidden wills, without disturbing the session', async () => {
    const tv = await as('tv', { clientId: 'tv-1' })
    await expect(broker.connect({ clientId: 'tv-1' })).rejects.toMatchObject({ code: 5 })
    await expect(as('x\n\u001b[2J\u009b', { clientId: 'tv-1' })).rejects.toMatchObject({ code: 4 })
    await expect(as('bob', { clientId: 'tv-1' })).rejects.toMatchObject({ code: 2 })
    await expect(as('tv', { clientId: 'tv-1', ...will('home/lamp') })).rejects.toMatchObject({ code: 5 })
    expect(await grants(tv, 'a')).toEqual([128])
    await until('the name is logged as text', () => broker.cli.stdout.includes('"x\\n\\u001b[2J\\\\u009b"'))
    expect(await broker.metrics()).toContain('base_kv_mqtt_connects_total{result="bad_client_id"} 1\n')
  })

  test('permissions hold for wildcards, groups, $SYS and retained messages', async () => {
    const [root, alice] = [await as('root'), await as('alice', { clientId: 'filters', clean: false })]
    for (const topic of ['bob/kept', 'home/kept']) await root.publishAsync(topic, 'r', { qos: 1, retain: true })
    const denied = ['#', '+/kept', 'bob/kept', '$SYS/#', '$share/g/#', '$oshare/g/bob/+', '$shared/#']
    expect(await grants(alice, ...denied, 'home/kept', '$share/g/home/job')).toEqual([...denied.map(() => 128), 1, 1])
    expect(await grants(root, '$SYS/#')).toEqual([128])
    for (const topic of ['bob/kept', 'home/job']) await root.publishAsync(topic, 'live', { qos: 1 })
    expect(await receivedUpTo(alice, 'home/job live')).toEqual(['home/kept r', 'home/job live'])

    await alice.publishAsync('bob/kept', 'overwritten', { qos: 1, retain: true })
    expect(await cluster.ok(['mqtt', 'retained', 'get', 'bob/kept'], { inProcess: true })).toMatch(/^r\n?$/)
  })

  test('a user who takes over a session gets neither its queue nor its subscriptions, and leaves its groups', async () => {
    const session = { clientId: 'taken', clean: false }
    const [root, alice] = [await as('root'), await as('alice', session)]
    await alice.subscribeAsync(['home/private/#', '$share/g/home/tasks'], { qos: 1 })
    await alice.endAsync()
    expect(await cluster.ok(['mqtt', 'session', 'show', 'taken'], { inProcess: true })).toContain('$share/g/home/tasks')
    for (const topic of ['home/private/a', 'home/tasks']) await root.publishAsync(topic, 'queued', { qos: 1 })
    const bob = await as('bob', session)
    await bob.subscribeAsync('bob/end', { qos: 1 })
    for (const topic of ['home/private/b', 'bob/end']) await root.publishAsync(topic, 'live', { qos: 1 })
    expect(await receivedUpTo(bob, 'bob/end live')).toEqual(['bob/end live'])
    await until(
      'it has left the group',
      async () =>
        !(await cluster.ok(['mqtt', 'subscription', 'match', 'home/tasks'], { inProcess: true })).includes('taken'),
    )
  })

  test('a queued message stays hidden from another user after its subscription is gone', async () => {
    const session = { clientId: 'unsubscribed', clean: false }
    const [root, alice] = [await as('root'), await as('alice', session)]
    await alice.subscribeAsync('home/secret', { qos: 1 })
    // Withholds PUBACK.
    const send = alice.stream.write.bind(alice.stream)
    alice.handleMessage = () => {}
    await root.publishAsync('home/secret', 'x', { qos: 1 })
    await receivedUpTo(alice, 'home/secret x')
    send(mqttPacket.generate({ cmd: 'unsubscribe', messageId: 9, unsubscriptions: ['home/secret'] }))
    await until(
      'it is unsubscribed',
      async () =>
        !(await cluster.ok(['mqtt', 'subscription', 'match', 'home/secret'], { inProcess: true })).includes(
          'unsubscribed',
        ),
    )
    const bob = await as('bob', session)
    await bob.subscribeAsync('bob/end', { qos: 1 })
    await root.publishAsync('bob/end', 'live', { qos: 1 })
    expect(await receivedUpTo(bob, 'bob/end live')).toEqual(['bob/end live'])
    expect(await broker.metrics()).toMatch(/base_kv_mqtt_denied_total\{action="deliver"\} [1-9]/)
  })

  test('a reload adds users and disconnects only those that lost access; a bad file changes nothing', async () => {
    const [root, alice, bob] = [
      await as('root'),
      await as('alice', will('home/will')),
      await as('bob', will('bob/will')),
    ]
    await root.subscribeAsync(['+/will', 'end'], { qos: 1 })
    const add = ['mqtt', 'add-user', 'carol', '--users', path('users.yaml'), '--publish', 'c']
    await reloadAfter(() => cluster.ok(add, { stdin: 'pass word\n' }))
    expect(statSync(path('users.yaml')).mode & 0o777).toBe(0o640)
    await (await as('carol', { password: 'pass word' })).publishAsync('c', '', { qos: 1 })
    expect([alice.connected, bob.connected]).toEqual([true, true])

    const narrowed = { root: users.root, alice: { ...users.alice, subscribe: ['home/a'] } }
    await reloadAfter(() => writeFileSync(path('users.yaml'), JSON.stringify({ users: narrowed })))
    await Promise.all([closed(alice), closed(bob), receivedUpTo(root, 'home/will gone')])
    await expect(as('bob')).rejects.toMatchObject({ code: 4 })

    writeFileSync(path('users.yaml'), 'users: [')
    await until('the error shows', async () => (await broker.metrics()).includes('{setting="mqtt.usersFile"} 0'))
    await (await as('root')).publishAsync('end', 'x', { qos: 1 })
    expect(await receivedUpTo(root, 'end x')).toEqual(['home/will gone', 'end x'])
  })

  test('a slow TLS handshake has all of mqtt.connectTimeoutMs', async () => {
    const flags = ['--listener-cert', path('b.crt'), '--listener-key', path('b.key')]
    const patient = await startBroker(['tls', 'wss'], flags, { BASE_KV_MQTT_CONNECT_TIMEOUT_MS: '10m' })
    await patient.ready()
    const sockets = Object.values(patient.address).map((one) => connectTcp(Number(one.split(':')[1]), '127.0.0.1'))
    // Longer than a node allows for a handshake.
    await sleep(6_000)
    for (const socket of sockets) {
      await once(connectTls({ socket, ca, servername: 'localhost' }), 'secureConnect')
      socket.destroy()
    }
    patient.cli.child.kill('SIGKILL')
  })

  test('a renewed certificate is served without a restart', async () => {
    const renewed = await issueCertificate('second')
    for (const protocol of ['mqtts', 'wss'] as const) {
      await until('the new certificate is served', () => as('root', { protocol, ca: renewed }))
    }
    await expect(as('root', { protocol: 'mqtts', ca })).rejects.toThrow('certificate')
  })
})
