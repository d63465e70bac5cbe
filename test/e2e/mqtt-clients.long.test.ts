/** Third-party MQTT 5 clients and a Mosquitto bridge against broker processes, while brokers and nodes are killed. */
import { execFile, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { freePorts, isLinuxFor, until } from '@base-kv/test-kit'
import mqtt from 'mqtt'
import { hashPassword } from '../../packages/app/mqtt-broker/src/index.ts'
import { BackgroundProcess } from '../harness/background-process.ts'
import {
  type BrokerProcess,
  lasting,
  leaveSubscribed,
  type Listener,
  LISTENERS,
  payloadsOf,
  payloadsUpTo,
  startBroker,
} from '../harness/broker-process.ts'
import { root } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'

const [PYTHON, MOSQUITTO] = ['/usr/bin/python3', '/usr/sbin/mosquitto']
const TEST_MS = 300_000

function testWith(debianPackage: string, isInstalled: boolean) {
  if (!isInstalled) process.stderr.write(`skipped, the tests with ${debianPackage}: Debian has it under that name\n`)
  return isInstalled ? test : test.skip
}

const withClients = testWith('mosquitto-clients', !spawnSync('mosquitto_sub', ['--help']).error)
const withPaho = testWith('python3-paho-mqtt', spawnSync(PYTHON, ['-c', 'import paho.mqtt.client']).status === 0)
const withMosquitto = isLinuxFor('bridges', '`setpriv`')
  ? testWith('mosquitto', !spawnSync(MOSQUITTO, ['-h']).error)
  : test.skip

let cluster: TestCluster
/** It outlives the tests. */
let survivor: BrokerProcess
const path = (name: string) => join(cluster.folder, name)
const run = async (file: string, args: readonly string[]) =>
  (await promisify(execFile)(file, args, { timeout: 90_000 })).stdout
const startWithAllListeners = () =>
  startBroker(cluster, {
    listeners: LISTENERS,
    flags: ['--listener-cert', path('pki/b.crt'), '--listener-key', path('pki/b.key')],
  })

beforeAll(async () => {
  cluster = await TestCluster.start({ env: allStores })
  await cluster.ok(['cert', 'ca', '--dir', path('pki')])
  await cluster.ok(['cert', 'node', 'b', '--host', '127.0.0.1', '--dir', path('pki')])
  survivor = await startWithAllListeners()
}, TEST_MS)
afterAll(async () => {
  await survivor?.kill()
  await cluster.close()
})

/** Kills the broker and the node that leads the sessions. The node restarts when the result is disposed of. */
async function killWithNode(broker: BrokerProcess): Promise<AsyncDisposable> {
  await cluster.replicated()
  const node = await cluster.leader('inbox.store')
  await Promise.all([broker.kill(), cluster.stop(node, 'SIGKILL')])
  await until('the other broker serves', async () => (await survivor.connect('probe', { clean: true })).end())
  return {
    async [Symbol.asyncDispose]() {
      cluster.startNode(node)
      await cluster.ready()
    },
  }
}

test(
  'MQTT.js keeps sessions, properties and delayed wills on every listener',
  async () => {
    await using doomed = await startWithAllListeners()
    const options = () => ({ ...lasting(), ca: readFileSync(path('pki/ca.crt')) })
    const properties = { contentType: 'text/plain', responseTopic: 'replies', userProperties: { unit: 'K' } }
    const will = (payload: string, willDelayInterval: number) => ({
      will: { topic: 'wills', payload: Buffer.from(payload), qos: 1 as const, properties: { willDelayInterval } },
    })
    await leaveSubscribed(await doomed.connect('watcher', lasting()), 'wills')
    for (const listener of LISTENERS) {
      await leaveSubscribed(await doomed.connect(listener, options(), listener), `js/${listener}`)
      const device = await doomed.connect(`device-${listener}`, { ...options(), ...will(listener, 2) }, listener)
      await device.publishAsync(`js/${listener}`, 'queued', { qos: 2, retain: true, properties })
    }
    await doomed.connect('returns', { ...lasting(), ...will('cancelled', 500) })
    await doomed.connect('restarts', { ...lasting(), ...will('clean start', 500) })

    await using _ = await killWithNode(doomed)
    for (const listener of LISTENERS) {
      const client = await survivor.connect(listener, options(), listener)
      await payloadsUpTo(client, 'queued')
      await client.subscribeAsync(`js/${listener}`, { qos: 1 })
      await until('the retained message arrives', () => client.packets.length === 2)
      expect(client.connack.sessionPresent).toBe(true)
      expect(client.packets).toMatchObject([false, true].map((retain) => ({ retain, properties })))
    }
    const watcher = await survivor.connect('watcher', lasting())
    for (const listener of LISTENERS) await payloadsUpTo(watcher, listener)
    await (await survivor.connect('returns', lasting())).endAsync()
    await survivor.connect('returns', { ...lasting(), clean: true })
    await survivor.connect('restarts', { ...lasting(), clean: true })
    // A will is published at least once.
    expect(new Set(await payloadsUpTo(watcher, 'clean start'))).toEqual(new Set([...LISTENERS, 'clean start']))
  },
  TEST_MS,
)

test(
  'with one worker offline and the broker of another killed, every acknowledged job is delivered',
  async () => {
    await using doomed = await startBroker(cluster)
    const filter = '$share/workers/jobs'
    await leaveSubscribed(await doomed.connect('offline', lasting()), filter)
    const workers = [await doomed.connect('unlucky', lasting()), await survivor.connect('steady', lasting())]
    for (const worker of workers) await worker.subscribeAsync(filter, { qos: 1 })
    const publisher = await survivor.connect('publisher', { ...lasting(), reconnectPeriod: 100 })
    const jobs = Array.from({ length: 2_000 }, (_, at) => `${at}`)
    const send = (some: string[]) => Promise.all(some.map((job) => publisher.publishAsync('jobs', job, { qos: 1 })))
    await send(jobs.slice(0, 1_000))
    await using _ = await killWithNode(doomed)
    await send(jobs.slice(1_000))
    for (const id of ['offline', 'unlucky']) workers.push(await survivor.connect(id, lasting()))
    await until('all have arrived', () => new Set(workers.flatMap(payloadsOf)).size === jobs.length)
    expect(new Set(workers.flatMap(payloadsOf))).toEqual(new Set(jobs))
  },
  TEST_MS,
)

withClients(
  'the mosquitto clients get a queued message with its properties',
  async () => {
    await using doomed = await startWithAllListeners()
    // Version 2.0 has no WebSocket transport.
    const listeners = ['tcp', 'tls'] as const
    const at = (broker: BrokerProcess, listener: Listener) => [
      ...`-V 5 -h 127.0.0.1 -p ${broker.port(listener)} -q 2 -t mosquitto/${listener}`.split(' '),
      ...(listener === 'tls' ? ['--cafile', path('pki/ca.crt')] : []),
    ]
    const session = (listener: Listener) => ['-c', '-i', `mosquitto-${listener}`, '-x', '600']
    for (const listener of listeners) {
      await run('mosquitto_sub', [...at(doomed, listener), ...session(listener), '-E'])
      const properties = '-D publish user-property unit K -D publish content-type text/plain'.split(' ')
      await run('mosquitto_pub', [...at(doomed, listener), '-m', 'queued', ...properties])
    }
    await using _ = await killWithNode(doomed)
    for (const listener of listeners) {
      const args = [...at(survivor, listener), ...session(listener), '-C', '1', '-F', '%p %q %C %P']
      expect(await run('mosquitto_sub', args)).toBe('queued 2 text/plain unit:K\n')
    }
  },
  TEST_MS,
)

withPaho(
  'Paho gets a queued request on every listener',
  async () => {
    await using doomed = await startWithAllListeners()
    const script = join(root, 'test/harness/paho_client.py')
    const paho = async (broker: BrokerProcess, listener: Listener, role: string, step: string): Promise<unknown> => {
      const args = [`${broker.port(listener)}`, listener, path('pki/ca.crt'), `paho-${role}-${listener}`, step]
      return JSON.parse(await run(PYTHON, [script, ...args]))
    }
    const onAll = (check: (listener: Listener) => Promise<void>) => Promise.all(LISTENERS.map(check))
    await onAll(async (listener) => {
      expect(await paho(doomed, listener, 'server', 'subscribe')).toEqual({ sessionPresent: false, granted: [2] })
      expect(await paho(doomed, listener, 'client', 'request')).toEqual({ sessionPresent: false, acknowledged: true })
    })
    await using _ = await killWithNode(doomed)
    await onAll(async (listener) => {
      expect(await paho(survivor, listener, 'server', 'receive')).toEqual({
        sessionPresent: true,
        payload: 'request',
        ResponseTopic: 'replies',
        CorrelationData: Buffer.from('42').toString('hex'),
        SubscriptionIdentifier: [7],
        UserProperty: [
          ['b', '1'],
          ['a', '2'],
        ],
      })
    })
  },
  TEST_MS,
)

withMosquitto.each([
  ['defaults', []],
  ['mqtt5', ['bridge_protocol_version mqttv50']],
  ['users', ['remote_username edge', 'remote_password secret']],
])(
  'a Mosquitto bridge (%s) passes messages both ways, once, on one connection',
  async (name, settings) => {
    const edge = { password: await hashPassword('secret', 10), publish: [`${name}/#`], subscribe: [`${name}/#`] }
    writeFileSync(path('users.yaml'), JSON.stringify({ users: { edge } }), { mode: 0o640 })
    await using broker = await startBroker(cluster, { flags: name === 'users' ? ['--users', path('users.yaml')] : [] })
    const central = await broker.connect(
      `central-${name}`,
      name === 'users' ? { username: 'edge', password: 'secret' } : {},
    )
    await central.subscribeAsync(`${name}/#`, { qos: 1 })
    const [port] = await freePorts(1)
    const config = [`listener ${port} 127.0.0.1`, 'allow_anonymous true', `connection ${name}`]
    config.push(`address 127.0.0.1:${broker.port()}`, `topic ${name}/# both 1`, ...settings, '')
    writeFileSync(path(`${name}.conf`), config.join('\n'))
    const logFile = path(`${name}.log`)
    await using _ = new BackgroundProcess([MOSQUITTO, '-v', '-c', path(`${name}.conf`)], { logFile, env: process.env })
    await until('the bridge has subscribed', () => readFileSync(logFile, 'utf8').includes('Received SUBACK'))

    const local = await mqtt.connectAsync({ host: '127.0.0.1', port: port!, reconnectPeriod: 0 })
    try {
      const received: string[] = []
      await local.on('message', (_topic, payload) => received.push(String(payload))).subscribeAsync(`${name}/#`)
      const sent = ['up', 'down', 'up again', 'down again']
      for (const payload of sent) {
        await (payload.startsWith('up') ? local : central).publishAsync(`${name}/a`, payload, { qos: 1 })
        await payloadsUpTo(central, payload)
        await until(`"${payload}" is at the edge`, () => received.includes(payload))
      }
      expect([payloadsOf(central), received]).toEqual([sent, sent])
      expect(readFileSync(logFile, 'utf8').match(/Received CONNACK/g)).toHaveLength(1)
    } finally {
      local.end(true)
    }
  },
  TEST_MS,
)
