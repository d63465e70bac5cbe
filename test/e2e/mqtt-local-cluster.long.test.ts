/** Brokers on clusters of their own: the `cluster` commands, loss of quorum, and access control. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { freePorts, until } from '@base-kv/test-kit'
import mqtt from 'mqtt'
import { allStores, runs, TestCluster } from '../harness/cluster.ts'

const TIMEOUT_MS = 400_000

async function brokersOf(cluster: TestCluster): Promise<{ name: string; state: string; pid: number; admin: string }[]> {
  return JSON.parse((await cluster.run(['cluster', 'status', '-o', 'json'])).stdout).brokers ?? []
}
const states = async (cluster: TestCluster) => (await brokersOf(cluster)).map(({ name, state }) => `${name} ${state}`)

test(
  'brokers join a running cluster, follow its quorum and its nodes, and return with it',
  async () => {
    await using cluster = await TestCluster.up({ env: allStores })
    const command = (words: string) => cluster.ok(['cluster', ...words.split(' ')])
    expect(await command('up --detach --mqtt')).toContain('adding b1, b2, b3')
    expect(await command('up --detach --mqtt')).toContain('nothing was changed')
    const [b1, b2] = await brokersOf(cluster)
    const client = await mqtt.connectAsync({ host: '127.0.0.1', port: cluster.basePort + 71, reconnectPeriod: 0 })
    const will = { topic: 'wills', payload: Buffer.from('gone'), qos: 1 as const }
    const mortal = await mqtt.connectAsync({ host: '127.0.0.1', port: cluster.basePort + 72, reconnectPeriod: 0, will })
    const watcher = { host: '127.0.0.1', port: cluster.basePort + 73, reconnectPeriod: 0 }
    let hasWill = false
    await (await mqtt.connectAsync(watcher)).on('message', () => (hasWill = true)).subscribeAsync('wills')

    for (const name of ['n1', 'n2']) await command(`kill ${name}`)
    await until('b1 is not ready', async () => (await fetch(`http://${b1!.admin}/readyz`)).status === 503)
    expect((await fetch(`http://${b1!.admin}/healthz`)).status).toBe(200)
    expect(await (await fetch(`http://${b1!.admin}/metrics`)).text()).toContain('\nbase_kv_mqtt_ready 0\n')
    process.kill(b2!.pid, 'SIGTERM')
    await until('b2 stops without a quorum', () => !runs(b2!.pid))
    expect(await cluster.run(['cluster', 'status', '-o', 'table'])).toMatchObject({
      stdout: expect.stringMatching(/b1 +not ready[^]*b2: exit code 0/),
    })
    for (const name of ['n1', 'n2']) await command(`start ${name}`)
    await until('another broker publishes the will', () => hasWill)
    expect([client.connected, mortal.connected]).toEqual([true, false])
    expect(await command('up --detach')).toContain('starting b2')

    await command('pause b3')
    expect(await states(cluster)).toEqual(['b1 up', 'b2 up', 'b3 paused'])
    await command('resume b3')
    expect(await command('add')).toContain('b4 is serving')
    expect(await command('logs b4')).toContain('serving id=b4')
    expect(await command('remove n4')).toContain('removed b4')
    await command('remove b3')
    expect(await cluster.run(['cluster', 'kill', 'b3'])).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('b1, b2'),
    })
    expect(await command('down')).toContain('stopped n1, n2, n3, b1, b2;')
    await command('up --detach')
    expect(await states(cluster)).toEqual(['b1 up', 'b2 up'])
    await command('down')
    await cluster.ok(['cluster', 'up', '--detach', '--fresh', ...cluster.upFlags()])
    expect([await states(cluster), existsSync(join(cluster.folder, 'b1'))]).toEqual([[], false])
  },
  TIMEOUT_MS,
)

test(
  'a foreground cluster reports its brokers and stops them, and a taken port starts nothing',
  async () => {
    await using cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
    const up = ['cluster', 'up', ...cluster.upFlags()]
    // The base port is held by its reservation.
    expect(await cluster.run([...up, '--mqtt-port', `${cluster.basePort}`])).toMatchObject({
      code: 78,
      stderr: expect.stringMatching(/which b1 needs for MQTT, is in use.*--mqtt-port/),
    })
    expect(cluster.nodes()).toEqual([])

    const foreground = cluster.spawn([...up, '--mqtt'])
    await until('it supervises', () => foreground.stdout.includes('is the leader'))
    await cluster.ok(['cluster', 'kill', 'b1'])
    await until('it reports the exit', () => foreground.stdout.includes('b1 exited: killed by SIGKILL'))
    await cluster.ok(['cluster', 'start', 'b1'])
    await until('it reports the restart', () => foreground.stdout.includes('b1 is serving again'))
    const [broker] = await brokersOf(cluster)
    foreground.child.kill('SIGINT')
    expect(await foreground.ended).toMatchObject({ code: 130 })
    expect(runs(broker!.pid)).toBe(false)
  },
  TIMEOUT_MS,
)

test(
  'a broker reaches a cluster with TLS and a token, and exits with 78 if the token lacks a grant',
  async () => {
    await using cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
    const path = (name: string) => join(cluster.nodeFolder('n1'), name)
    await cluster.ok(['cert', 'ca', '--dir', path('.')])
    await cluster.ok(['cert', 'node', 'n1', '--host', 'localhost', '--dir', path('.')])
    const user = async (name: string, stores: string[]) => ({
      tokens: [(await cluster.ok(['token', 'create', path(name)])).trim()],
      grants: [{ role: 'read' }, ...stores.map((store) => ({ role: 'write', store }))],
    })
    const users = {
      nodes: { certificates: ['n1'], grants: [{ role: 'node' }] },
      broker: await user('broker', ['dist.worker', 'inbox.store', 'retain.store']),
      app: await user('app', ['kv.store']),
      partial: await user('partial', ['dist.worker', 'inbox.store']),
    }
    writeFileSync(path('access.yaml'), JSON.stringify({ users }))
    cluster.startNode('n1', {
      settings: { tls: { ca: 'ca.crt', cert: 'n1.crt', key: 'n1.key' }, auth: { file: 'access.yaml' } },
    })
    const [tcp, admin] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
    const start = (token: string) =>
      cluster.spawn([
        'mqtt',
        'start',
        '--tcp',
        tcp!,
        '--admin',
        admin!,
        '--tls-ca',
        path('ca.crt'),
        '--token-file',
        path(token),
      ])
    for (const token of ['app', 'partial']) {
      expect(await start(token).ended).toMatchObject({ code: 78, stderr: expect.stringContaining('set tokenFile') })
    }
    const plain = cluster.spawn(['mqtt', 'start', '--tcp', tcp!, '--admin', admin!])
    await until('a broker without TLS says what it lacks', () => plain.stdout.includes('set tls.ca'))
    plain.child.kill('SIGKILL')
    await plain.ended

    const broker = start('broker')
    await until('it serves', () => broker.stdout.includes('"serving"'))
    const client = await mqtt.connectAsync(`mqtt://${tcp}`, { reconnectPeriod: 0 })
    await client.publishAsync('a', 'b', { qos: 1, retain: true })
    broker.child.kill('SIGTERM')
    expect(await broker.ended).toMatchObject({ code: 0 })
  },
  TIMEOUT_MS,
)
