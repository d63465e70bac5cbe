/** What the commands, the admin API, the metrics and the dashboard show about real MQTT brokers. */
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { openBrokerState } from '@base-kv/state-client'
import { ClusterEmitter } from '@base-kv/cluster-emitter'
import { freePorts, until } from '@base-kv/test-kit'
import mqtt from 'mqtt'
import { chromiumPath, launchBrowser } from '../harness/browser.ts'
import type { RunningCli } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { metricTotal } from '../harness/metrics.ts'

let cluster: TestCluster
const processes: RunningCli[] = []

beforeAll(async () => void (cluster = await TestCluster.start({ env: allStores })))
afterAll(async () => {
  for (const { child } of processes) child.kill('SIGKILL')
  await cluster?.close()
})

const cli = (...args: string[]) => cluster.ok(args, { inProcess: true })
const json = async (...args: string[]) => JSON.parse(await cli(...args, '-o', 'json'))
const listed = async (id: string, node = 'n1') =>
  (JSON.parse((await cluster.admin(node, '/mqtt/brokers')).text) as Record<string, unknown>[]).find(
    (broker) => broker.id === id,
  )
const becomes = (id: string, state: string | undefined, nodes = cluster.names) =>
  Promise.all(nodes.map((node) => until(`${id} is ${state}`, async () => (await listed(id, node))?.state === state)))

/** `status` exits with 69 during an election. */
async function warnings(): Promise<string[]> {
  const { stdout } = await cluster.run(['status', '-o', 'json'], { inProcess: true })
  const { problems } = JSON.parse(stdout) as { problems: { code: string; message: string }[] }
  return problems.flatMap(({ code, message }) => (code === 'BrokerDown' ? message : []))
}

async function startBroker(id: string) {
  const [tcp = '', admin = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
  const broker = cluster.spawn(['mqtt', 'start', '--id', id, '--tcp', tcp, '--admin', admin], { withinMs: 600_000 })
  processes.push(broker)
  await becomes(id, 'up')
  return { tcp, signal: (signal: NodeJS.Signals) => broker.child.kill(signal) }
}

test('heartbeats and counts neither write nor wake a range', async () => {
  const emitter = new ClusterEmitter({ endpoints: cluster.endpoints, tenant: 'idle' })
  await new Promise((resolve) => emitter.on('joined', () => {}, resolve))
  await until('all ranges hibernate', async () => (await metricTotal(cluster, 'ranges_awake')) === 0, 60_000)
  const entries = await metricTotal(cluster, 'log_entries_total')
  await emitter.sendHeartbeat({ id: 'b0', stopped: true })
  emitter.close()
  const none = { count: 0, isComplete: true }
  for (const node of cluster.names) {
    const { json: tenants } = await cluster.admin(node, '/mqtt/tenants')
    expect(tenants).toEqual([{ tenant: 'idle', sessions: none, retainedTopics: none }])
  }
  expect(await metricTotal(cluster, 'ranges_awake')).toBe(0)
  expect(await metricTotal(cluster, 'log_entries_total')).toBe(entries)
  await cli('mqtt', 'forget', 'b0', '--tenant', 'idle')
}, 90_000)

test('a killed or paused broker is a warning until it returns or is forgotten, and a stopped one is not', async () => {
  expect(await cli('mqtt', 'list', '-o', 'table')).toContain('no MQTT broker is known')
  const [killed, paused, stopped] = await Promise.all([startBroker('b1'), startBroker('b2'), startBroker('b3')])
  const options = { reconnectPeriod: 0 }
  const session = await mqtt.connectAsync(`mqtt://${killed.tcp}`, { ...options, clientId: 'phone', clean: false })
  const clean = await mqtt.connectAsync(`mqtt://${killed.tcp}`, options)
  for (const topic of ['a', 'b']) await clean.publishAsync(topic, 'on', { retain: true, qos: 1 })
  await until('the clients are counted', async () => (await listed('b1'))?.clients === 2)
  await until('status shows them', async () => {
    const table = await cli('status', '-o', 'table')
    expect(table).toMatch(new RegExp(`^b1 +mqtt +up +2 +[\\d.]+ m?s ago +\\d\\S+ +tcp://${killed.tcp}$`, 'm'))
    expect(table).toMatch(/^TENANT +SESSIONS +RETAINED TOPICS\nmqtt +1 +2$/m)
    return true
  })
  await expect(cli('mqtt', 'forget', 'b1')).rejects.toThrow('MQTT broker b1 is up')
  for (const client of [session, clean]) client.end(true)

  killed.signal('SIGKILL')
  paused.signal('SIGSTOP')
  stopped.signal('SIGTERM')
  await Promise.all([becomes('b1', 'down'), becomes('b2', 'down'), becomes('b3', 'stopped')])
  const both = ['MQTT broker b1 of tenant mqtt is down', 'MQTT broker b2 of tenant mqtt is down']
  expect(await warnings()).toEqual(both)
  expect(JSON.parse((await cluster.admin('n2', '/cluster/health')).text)).toMatchObject({ status: 'degraded' })
  expect(await metricTotal(cluster, 'mqtt_broker_down', ['n3'])).toBe(2)

  await cluster.stop('n1', 'SIGKILL')
  expect(await warnings()).toEqual(both)
  cluster.startNode('n1')
  await becomes('b1', 'down')

  paused.signal('SIGCONT')
  await becomes('b2', 'up')
  await expect(cli('mqtt', 'forget', 'b1', '--tenant', 'other')).rejects.toThrow('its tenant is mqtt')
  await cli('mqtt', 'forget', 'b1')
  await becomes('b1', undefined)
  expect(await warnings()).toEqual([])
  await startBroker('b1')
  expect((await json('mqtt', 'list')).brokers).toMatchObject([{ state: 'up' }, { state: 'up' }, { state: 'stopped' }])
}, 180_000)

test('a large count is a lower bound, and the dashboard shows a broker as text and forgets it', async () => {
  const [tenant, id] = ['large', '<img src=x>"\\']
  const state = openBrokerState({ endpoints: cluster.endpoints, timeoutMs: 30_000 })
  for (let page = 0; page < 11; page++) {
    const messages = Array.from({ length: 1_000 }, (_, i) => ({ topic: `${page}/${i}`, packet: Buffer.from('x') }))
    await state.retained.retain({ tenant, messages })
  }
  state.close()
  const emitter = new ClusterEmitter({ endpoints: cluster.endpoints, tenant })
  await new Promise((resolve) => emitter.on('joined', () => {}, resolve))
  await emitter.sendHeartbeat({ id })
  emitter.close()
  await until('the count ends at its limit', async () =>
    /^large +0 +at least 10000$/m.test(await cli('mqtt', 'list', '-o', 'table')),
  )
  expect((await cluster.admin('n1', '/metrics')).text).toContain(String.raw`broker="<img src=x>\"\\"`)
  if (!chromiumPath) return void process.stderr.write('skipped, dashboard: no chromium on PATH\n')

  await using browser = await launchBrowser()
  const page = await browser.newPage({ locale: 'en-US' })
  page.setDefaultTimeout(60_000)
  await page.goto(`http://${cluster.adminAddress('n1')}/ui/`)
  const panel = page.getByRole('region', { name: 'MQTT brokers' })
  const warning = page.getByText(`MQTT broker ${id} of tenant large is down`, { exact: true })
  await warning.waitFor()
  await panel.getByText('at least 10,000 retained topics').waitFor()
  await panel.getByRole('button', { name: `Forget ${id}` }).waitFor()
  await panel.getByRole('button', { name: `Forget ${id}` }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Forget' }).click()
  await warning.waitFor({ state: 'detached' })
  expect(await listed(id, 'n2')).toBeUndefined()
}, 180_000)
