import { mkdirSync, mkdtempSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect } from '@jest/globals'
import { openClient } from '@base-kv/client/internal'
import { freeBasePort, freePorts, until } from '@base-kv/test-kit'
import mqtt from 'mqtt'
import type { UserProject } from './installation.ts'

const PLUGIN = `export const plugin = { balancers: { 'test.IdleFactory': {
  make: () => ({ initial: 0, balance: (state) => ({ state, moves: [], waitMs: null, reason: 'idle' }) }),
} } }`

/** Uses each part of an installed package that loads code of its own: commands, admin routes, libraries and plugins. */
export async function exerciseInstallation(project: UserProject): Promise<void> {
  const work = basename(mkdtempSync(join(project.path, 'work-')))
  const port = await freeBasePort(3)
  const endpoint = `127.0.0.1:${port + 1}`
  const local = (words: string): Promise<string> => project.run('base-kv', words.split(' '))
  const cluster = (words: string): Promise<string> => local(`cluster ${words} --data ${work}/cluster`)
  const remote = (words: string): Promise<string> =>
    local(words.replace(/ -- |$/, ` --endpoints ${endpoint} --timeout 60s$&`))

  await cluster(`up --detach --base-port ${port}`)
  try {
    await remote('put café crème')
    await remote('put temporary value --ttl 1h')
    expect(await remote('scan -o yaml')).toContain('crème')
    expect(await remote('txn {"gets":["café"]} -o json')).toContain('crème')
    expect(await remote('watch café --initial --limit 1')).toContain('crème')
    expect(await remote('lock job -- echo locked')).toContain('locked')
    project.write(`${work}/keys.jsonl`, await remote('export --prefix caf'))
    for (const words of [
      `import ${work}/keys.jsonl`,
      'del temporary',
      'members',
      'landscape',
      'range split --key m',
      'range list',
      'range compact',
      'balancer list',
      'balancer state',
      'balancer plan',
      'balancer why',
      'balancer log',
      'balancer pins',
      'balancer what-if --add-nodes 1',
      'balancer disable range-leader',
      'balancer rules set replica-count votersPerRange=3',
      'cluster upgrade --dry-run',
      'mqtt subscription match home/lamp',
      'mqtt session list',
      'mqtt retained list',
      'load --duration 1s',
      `backup create ${work}/backup`,
    ]) {
      await remote(words)
    }
    for (const path of ['metrics', 'openapi.json', 'ui/']) {
      const response = await fetch(`http://127.0.0.1:${port + 391}/${path}`)
      expect([response.status, await response.text()]).toEqual([200, expect.stringMatching(/base.kv/)])
    }
    const printed = await project.evaluate(`import { openClient } from 'base-kv/client'
      for (const name of ['abstract-level', 'aedes-persistence', 'mqemitter', 'balancer', 'keyv']) await import('base-kv/' + name)
      await (await (await import('base-kv/testing')).startTestNode()).stop()
      const client = openClient({ endpoints: ['${endpoint}'], timeoutMs: 30_000 })
      console.log(String(Buffer.from(await client.get('café'))))
      client.close()`)
    expect(printed).toBe('crème\n')
    const required = `const client = require('base-kv').openClient({ endpoints: ['${endpoint}'], timeoutMs: 30_000 })
      client.getText('café').then(console.log).finally(() => client.close())`
    expect(await project.run('node', ['--input-type=commonjs', '-e', required])).toBe('crème\n')
    await exerciseBroker(project, work, endpoint)

    // After a crash, a node verifies the LevelDB tables that the compaction wrote.
    await cluster('kill n1')
    await cluster('start n1')
    await until('n1 is ready', async () => (await fetch(`http://127.0.0.1:${port + 391}/readyz?strict`)).ok)
    await remote('status')
    expect(await remote('get café')).toBe('crème\n')
  } finally {
    await cluster('down')
  }

  await local(`backup verify ${work}/backup`)
  await local(`cert ca --dir ${work}`)
  await local(`cert node n1 --host 127.0.0.1 --dir ${work}`)
  await local(`token create ${work}/token`)
  mkdirSync(join(project.path, work, 'node_modules/idle'), { recursive: true })
  project.write(`${work}/node_modules/idle/package.json`, '{ "exports": "./index.mjs" }')
  project.write(`${work}/node_modules/idle/index.mjs`, PLUGIN)
  const config = {
    node: { name: 'n1' },
    dataDir: 'restored',
    rpc: { bind: endpoint },
    tls: { ca: 'ca.crt', cert: 'n1.crt', key: 'n1.key' },
    storage: { ballastBytes: 0 },
    plugins: ['npm:idle#plugin'],
  }
  project.write(`${work}/n1.yaml`, JSON.stringify(config))
  await local(`node check --config ${work}/n1.yaml`)
  await local(`backup restore ${work}/backup --config ${work}/n1.yaml`)
  await using _node = project.start('base-kv', ['node', 'start', '--config', `${work}/n1.yaml`])
  const secure = (words: string): Promise<string> =>
    remote(`${words} --tls-ca ${work}/ca.crt --tls-cert ${work}/n1.crt --tls-key ${work}/n1.key`)
  const [ca, cert, key] = ['ca.crt', 'n1.crt', 'n1.key'].map((name) => readFileSync(join(project.path, work, name)))
  using client = openClient({ endpoints: [endpoint], tls: { ca: ca!, cert: cert!, key: key! } })
  await until('the restored node answers', () => client.get('café'))
  expect(await secure('get café')).toBe('crème\n')
  await secure('balancer enable test.IdleFactory')
}

/** Publishes over TCP and receives over WebSocket, as a user with a password. */
async function exerciseBroker(project: UserProject, work: string, endpoint: string): Promise<void> {
  const [tcp, ws, admin] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const users = `${work}/users.yaml`
  await project.run('sh', ['-c', `echo secret | base-kv mqtt add-user app --users ${users} --publish a --subscribe a`])
  const flags = `--endpoints ${endpoint} --tcp ${tcp} --ws ${ws} --admin ${admin} --users ${users}`
  await using _broker = project.start('base-kv', ['mqtt', 'start', ...flags.split(' ')])
  await until('the broker is ready', async () => (await fetch(`http://${admin}/readyz`)).ok)
  const login = { username: 'app', password: 'secret', reconnectPeriod: 0 }
  const clients = await Promise.all([`mqtt://${tcp}`, `ws://${ws}`].map((url) => mqtt.connectAsync(url, login)))
  try {
    const received: string[] = []
    await clients[1]!.on('message', (_topic, payload) => received.push(String(payload))).subscribeAsync('a', { qos: 1 })
    await clients[0]!.publishAsync('a', 'hello', { qos: 1 })
    await until('the message arrives', () => received.includes('hello'))
  } finally {
    for (const client of clients) client.end(true)
  }
}
