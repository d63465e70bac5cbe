import { expect, test } from '@jest/globals'
import { KvError, silentLog as log } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { CallContext, RpcChannel } from '@base-kv/rpc'
import { VirtualTime } from '@base-kv/test-kit'
import { BROKERS_MAX } from '../src/broker-table.ts'
import { BrokerMonitor } from '../src/index.ts'

const ALL = ['n1', 'n2', 'n3']

/** Three nodes, and one run of the broker b1 that sends a heartbeat every two seconds to the nodes in `reaches`. */
class Cluster {
  readonly time = new VirtualTime()
  readonly nodes = new Map<string, BrokerMonitor>()
  /** Nodes that cannot reach the others. */
  isolated: string[] = []
  reaches = ALL
  readonly calls: string[] = []
  heartbeat = { id: 'b1', startedMs: 100, sequence: 0, clients: 7 }

  constructor() {
    for (const name of ALL) this.start(name)
  }

  node(name: string): BrokerMonitor {
    return this.nodes.get(name)!
  }

  start(name: string): void {
    this.nodes.get(name)?.stop()
    const peers = () => new Map(ALL.filter((to) => to !== name).map((to) => [to, this.#channel(name, to)]))
    this.nodes.set(name, new BrokerMonitor({ clock: this.time, timers: this.time, log, peers }))
  }

  send(more: v1.BrokerHeartbeat.$Properties = {}): void {
    this.heartbeat.sequence++
    for (const name of this.reaches) this.node(name).receive('mqtt', { ...this.heartbeat, ...more })
  }

  /** @returns every state that a node listed meanwhile */
  async run(seconds: number): Promise<string[]> {
    const seen = new Set<string>()
    for (let second = 0; second < seconds; second++) {
      if (second % 2 === 0 && this.reaches.length > 0) this.send()
      this.time.advance(1_000)
      await new Promise(setImmediate)
      for (const state of this.states()) seen.add(state)
    }
    return [...seen]
  }

  async kill(): Promise<void> {
    await this.run(4)
    this.reaches = []
    await this.run(12)
  }

  states(): string[] {
    return ALL.map((name) => this.node(name).list()[0]?.state ?? 'unlisted')
  }

  #channel(from: string, to: string): Pick<RpcChannel, 'unary'> {
    return {
      unary: (path, request) =>
        new Promise((resolve, reject) => {
          this.calls.push(to)
          if (this.isolated.includes(from) || this.isolated.includes(to)) throw new KvError('Unreachable', 'isolated')
          this.node(to).service.unary![path]!(Buffer.from(request), {} as CallContext, (error, reply) =>
            error ? reject(error) : resolve(Buffer.from(reply!)),
          )
        }),
    }
  }
}

const all = (state: string) => ALL.map(() => state)

test('a silent broker is down on every node within 12 seconds, and up again after a restart', async () => {
  const c = new Cluster()
  expect(await c.run(60)).toEqual(['up'])
  await c.kill()
  expect(c.states()).toEqual(all('down'))
  c.reaches = ALL
  c.heartbeat = { ...c.heartbeat, startedMs: 200, sequence: 0 }
  expect(await c.run(30)).toEqual(['up'])
})

test('a broker that reaches one node is listed by all, and is never down', async () => {
  const c = new Cluster()
  c.reaches = ['n1']
  expect(await c.run(120)).not.toContain('down')
  expect(c.states()).toEqual(all('up'))
  expect(c.node('n3').list()).toMatchObject([{ id: 'b1', tenant: 'mqtt', clients: 7 }])
})

test('a graceful stop that one node misses is no failure, and is listed for an hour', async () => {
  const c = new Cluster()
  await c.run(4)
  c.reaches = ['n1', 'n2']
  c.send({ stopped: true })
  c.reaches = []
  expect(await c.run(30)).not.toContain('down')
  expect(c.states()).toEqual(all('stopped'))
  await c.run(3_600)
  expect(c.states()).toEqual(all('unlisted'))
  c.calls.length = 0
  await c.run(60)
  expect(c.calls).toEqual([])
})

test('a dead broker outlasts a rolling restart of the nodes', async () => {
  const c = new Cluster()
  await c.kill()
  for (const name of ALL) {
    c.start(name)
    await c.run(2)
    expect(c.states()).toEqual(all('down'))
  }
  expect(c.node('n1').list()[0]?.heartbeatAgeMs).toBe(20_000)
})

test('a node that missed a forget does not bring the broker back, but the broker itself does', async () => {
  const c = new Cluster()
  await c.kill()
  c.isolated = ['n3']
  await c.node('n1').forget('mqtt', 'b1')
  expect(c.states()).toEqual(['unlisted', 'unlisted', 'down'])
  c.isolated = []
  await c.run(2)
  expect(c.states()).toEqual(all('unlisted'))
  c.reaches = ALL
  expect(await c.run(2)).toEqual(['up'])
})

test('a restart clears the warning on all nodes although the clock of the broker went back', async () => {
  const c = new Cluster()
  await c.kill()
  c.reaches = ['n1']
  c.heartbeat = { ...c.heartbeat, startedMs: 50, sequence: 0 }
  await c.run(2)
  expect(await c.run(60)).toEqual(['up'])
})

test('heartbeats that a paused node reads late do not undo the stop of a later run', async () => {
  const c = new Cluster()
  await c.run(4)
  c.reaches = ['n1', 'n2']
  c.send({ startedMs: 200, stopped: true })
  c.reaches = ['n3']
  await c.run(12)
  c.reaches = []
  expect(await c.run(30)).not.toContain('down')
  expect(c.states()).toEqual(all('stopped'))
})

test('a node that was paused does not take its own silence for a failure', () => {
  let nowMs = 0
  const timers = new VirtualTime()
  const clock = { monotonicMs: () => nowMs, wallMs: () => nowMs }
  const monitor = new BrokerMonitor({ clock, timers, log, peers: () => new Map() })
  monitor.receive('mqtt', { id: 'b1' })
  nowMs += 60_000
  timers.advance(2_000)
  expect(monitor.list()).toMatchObject([{ state: 'up' }])
})

test('a full table makes room from stopped and then dead brokers, never from running ones', async () => {
  const c = new Cluster()
  await c.kill()
  const node = c.node('n1')
  const ids = () => node.list().map(({ id }) => id)
  node.receive('mqtt', { id: 'stopped', stopped: true })
  for (let i = 0; i < BROKERS_MAX - 1; i++) node.receive('mqtt', { id: `x${i}` })
  expect(ids().slice(0, 2)).toEqual(['b1', 'x0'])
  for (const id of ['a', 'refused']) node.receive('mqtt', { id })
  expect(ids().slice(0, 2)).toEqual(['a', 'x0'])
  expect(ids()).toHaveLength(BROKERS_MAX)
})

test('text from a broker is bounded and has no control characters', () => {
  const node = new Cluster().node('n1')
  node.receive('t\t', { id: 'a\n\u001b[2J\u202e', version: 'v'.repeat(999), listeners: Array(99).fill('l') })
  expect(node.list()).toMatchObject([
    { tenant: 't?', id: 'a??[2J?', version: 'v'.repeat(128), listeners: Array(8).fill('l') },
  ])
})
