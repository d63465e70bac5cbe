/** An operator lists, inspects and disconnects MQTT clients from the CLI and the admin API. */
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { freePorts, until } from '@base-kv/test-kit'
import mqtt, { type IClientOptions, type MqttClient } from 'mqtt'
import type { RunningCli } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'

let cluster: TestCluster
const processes: RunningCli[] = []
const clients: MqttClient[] = []

beforeAll(async () => void (cluster = await TestCluster.start({ nodes: 1, env: allStores })))
afterAll(async () => {
  for (const client of clients) client.end(true)
  for (const { child } of processes) child.kill('SIGKILL')
  await cluster?.close()
})

const run = (...args: string[]) => cluster.run(['mqtt', ...args], { inProcess: true })
const ok = (...args: string[]) => cluster.ok(['mqtt', ...args], { inProcess: true })
const show = async (id: string) => JSON.parse(await ok('client', 'show', id, '-o', 'json'))

async function startBroker(id: string) {
  const [tcp = '', admin = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
  const broker = cluster.spawn(['mqtt', 'start', '--id', id, '--tcp', tcp, '--admin', admin], { withinMs: 600_000 })
  processes.push(broker)
  await until(`${id} is listed`, async () => (await cluster.admin('n1', '/mqtt/brokers')).text.includes(`"${id}"`))
  const connect = async (options: IClientOptions): Promise<MqttClient> => {
    const client = await mqtt.connectAsync(`mqtt://${tcp}`, { reconnectPeriod: 0, ...options })
    clients.push(client.on('error', () => {}))
    return client
  }
  return { connect, kill: () => broker.child.kill('SIGKILL') }
}

test('a clean client is shown as text, and disconnected with a reason and its will', async () => {
  const [one, other] = await Promise.all([startBroker('b1'), startBroker('b2')])
  const [clientId, username] = ['a/b?&client=<x> é', 'eve\u001b[2J']
  const will = { topic: 'wills', payload: Buffer.from('gone'), qos: 1 as const }
  const client = await other.connect({ clientId, username, protocolVersion: 5, will })
  await client.subscribeAsync({ 'home/#': { qos: 2 }, '$share/g/jobs': { qos: 1 } })
  const seen: unknown[] = []
  const watcher = await one.connect({ clientId: 'watcher', clean: false })
  await watcher.on('message', (_topic, payload) => seen.push(String(payload))).subscribeAsync('wills', { qos: 1 })
  client.on('disconnect', ({ reasonCode }) => seen.push(reasonCode))

  const address = `127.0.0.1:${(client.stream as unknown as { localPort: number }).localPort}`
  expect(await show(clientId)).toMatchObject({
    client: clientId,
    broker: 'b2',
    state: 'connected',
    session: 'clean',
    connection: { address, transport: 'tcp', user: username, protocol: '5', inFlight: 0 },
    subscriptions: [
      { filter: 'home/#', qos: 2 },
      { filter: '$share/g/jobs', qos: 1 },
    ],
    queue: null,
  })
  const table = await ok('client', 'show', clientId, '-o', 'table')
  expect(table).toMatch(/^protocol: +MQTT 5$/m)
  expect(table).not.toContain('\u001b[2J')
  expect((await run('session', 'show', clientId)).stderr).toContain('mqtt client show')

  await ok('client', 'disconnect', clientId)
  await until('the client and the watcher are told', () => seen.length === 2)
  expect(new Set(seen)).toEqual(new Set([0x98, 'gone']))
  for (const verb of ['show', 'disconnect']) expect((await run('client', verb, clientId)).code).toBe(3)
}, 120_000)

test('a persistent client keeps its session when it is disconnected, and is shown when its broker is dead', async () => {
  const broker = await startBroker('b3')
  const client = await broker.connect({ clientId: 'phone', clean: false })
  await client.subscribeAsync('news', { qos: 1 })
  const closed = await cluster.admin('n1', '/mqtt/client/connection?client=phone', { method: 'DELETE' })
  expect(closed.json).toMatchObject({
    state: 'connected',
    session: 'persistent',
    connection: { user: null, protocol: '3.1.1' },
  })
  await until('the connection closes', () => !client.connected)
  await (await broker.connect({ clientId: 'writer', clean: false })).publishAsync('news', 'x', { qos: 1 })
  expect((await cluster.admin('n1', '/mqtt/client?client=phone')).json).toMatchObject({
    state: 'offline',
    connection: null,
    subscriptions: [{ filter: 'news', qos: 1 }],
    queue: { messages: 1, capacity: 1_000, dropped: 0 },
  })
  const statusOf = async (query: string) => (await cluster.admin('n1', `/mqtt/client${query}`)).status
  expect(await Promise.all(['', '?client=phone&tenant=other', '?client=%00'].map(statusOf))).toEqual([400, 404, 400])

  broker.kill()
  await until('its state is unknown', async () => (await show('writer')).state === 'unknown')
  expect((await run('client', 'disconnect', 'writer')).stderr).toContain('does not report to this node')
}, 120_000)

test('the connected clients of all brokers are listed page by page', async () => {
  const [one, other] = await Promise.all([startBroker('b4'), startBroker('b5')])
  await one.connect({ clientId: 'z1', username: 'eve\u001b[2J' })
  await other.connect({ clientId: 'z1/é&', clean: false })
  await (await one.connect({ clientId: 'z2', clean: false })).endAsync()
  await other.connect({ clientId: 'z3', protocolVersion: 5 })
  const list = (...args: string[]) => ok('client', 'list', '--after', 'z', ...args)
  expect(JSON.parse(await list('-o', 'json'))).toMatchObject([
    { client: 'z1', broker: 'b4', state: 'connected', session: 'clean', connection: { protocol: '3.1.1' } },
    { client: 'z1/é&', broker: 'b5', state: 'connected', session: 'persistent' },
    { client: 'z3', broker: 'b5', state: 'connected', session: 'clean', connection: { protocol: '5' } },
  ])
  expect(await list('--limit', '2', '-o', 'raw')).toBe('z1\nz1/é&\n')
  expect(await ok('client', 'list', '-o', 'table')).toMatch(/^z1 +connected +b4 +clean +eve\\\S+ +127\.0\.0\.1:/m)

  const get = (query: string) => cluster.admin('n1', `/mqtt/clients?${query}`)
  const pages: string[][] = []
  for (let after: string | null = 'z'; after !== null;) {
    const { text } = await get(`limit=1&after=${encodeURIComponent(after)}`)
    const page = JSON.parse(text) as { clients: { client: string }[]; next: string | null }
    pages.push(page.clients.map(({ client }) => client))
    after = page.next
  }
  expect(pages.filter(({ length }) => length > 0)).toEqual([['z1'], ['z1/é&'], ['z3']])
  expect((await get('tenant=other')).json).toEqual({ clients: [], next: null })
  for (const query of ['limit=0', 'limit=1001', 'limit=x', 'after=%00']) expect((await get(query)).status).toBe(400)
  expect((await run('client', 'list', '--limit', '0')).stderr).toContain('--limit 0 is not an integer')

  other.kill()
  await until('the clients of the dead broker are gone', async () => (await list('-o', 'raw')) === 'z1\n')
}, 120_000)
