/** The example of three brokers on a cluster, as its users see it: with a client of MQTT, while brokers and nodes are killed. */
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { MqttCluster } from '../harness/mqtt-cluster.ts'

let cluster: MqttCluster
beforeAll(async () => {
  cluster = await MqttCluster.up()
})
afterEach(() => cluster?.startKilled())
afterAll(() => cluster?.[Symbol.asyncDispose]())

const connect: MqttCluster['connect'] = (...args) => cluster.connect(...args)
const cli = (...args: string[]) => cluster.nodes.run(args, { inProcess: true })
const json = async (...args: string[]) => JSON.parse(await cluster.nodes.ok(args, { inProcess: true }))

test('the command shows what is kept for clients', async () => {
  const [phone] = await connect(0, 'phone', { clean: false })
  await phone.subscribeAsync('home/#', { qos: 1 })
  await phone.endAsync()
  const [writer] = await connect(1, 'writer')
  await writer.publishAsync('home/lamp', 'on', { qos: 1 })
  await writer.publishAsync('home/temperature', '21', { qos: 1, retain: true })

  const run = async (...args: string[]) => {
    const { code, stdout, stderr } = await cli(...args)
    return code === 0 ? stdout : `${code} ${stderr}`
  }
  const [sub, inboxes, inbox, topics, payload, absent, none] = await Promise.all([
    run('mqtt', 'subscription', 'match', 'home/lamp'),
    run('mqtt', 'session', 'list', '-o', 'raw'),
    run('mqtt', 'session', 'show', 'phone', '-o', 'table'),
    run('mqtt', 'retained', 'list', 'home/+', '-o', 'raw'),
    run('mqtt', 'retained', 'get', 'home/temperature'),
    run('mqtt', 'retained', 'get', 'home/lamp'),
    run('mqtt', 'session', 'show', 'nobody'),
  ])
  expect(JSON.parse(sub!)).toEqual([{ receiver: 'phone', filter: 'home/#', qos: 1, group: null }])
  expect(inboxes).toMatch(/^phone\t/m)
  expect(inbox).toMatch(
    /^phone was last seen at broker b1 at \S+Z; 2 messages queued, 0 dropped\n\nFILTER +QOS\nhome\/# +1\n$/,
  )
  expect(topics).toBe('home/temperature\t2\n')
  expect(payload).toBe('21\n')
  expect(absent).toMatch(/^3 error NOT_FOUND: topic "home\/lamp" has no retained message; /)
  expect(none).toMatch(/^3 error NOT_FOUND: client "nobody" has no session; /)
})

test('load --mqtt gets every message delivered, and leaves nothing stored', async () => {
  const brokers = [0, 1, 2].map((at) => cluster.broker(at).address).join()
  const options = '--subscribers 3 --filters 3 --publishers 3 --retain 100 --rate 50 --duration 500ms --timeout 30s'
  const { published, received, errors } = await json('load', '--mqtt', brokers, ...options.split(' '))
  expect(published).toBeGreaterThan(0)
  expect([received, errors]).toEqual([published, 0])
  await until('nothing of it is stored', async () => {
    const stored = [
      await json('mqtt', 'session', 'list'),
      await json('mqtt', 'retained', 'list'),
      await json('mqtt', 'subscription', 'match', 'base-kv-load/0000000/state'),
    ]
    return !JSON.stringify(stored).includes('base-kv-load')
  })
})

test('mqtt retained del and mqtt session del remove a message, and a session with its routes', async () => {
  const [client] = await connect(0, 'retired', { clean: false })
  await client.publishAsync('old/state', 'x', { qos: 1, retain: true })
  await client.subscribeAsync(['old/#', '$share/g/old/#'], { qos: 1 })
  await client.endAsync()
  const codes = async () => {
    const ended = await Promise.all([
      cli('mqtt', 'retained', 'del', 'old/state'),
      cli('mqtt', 'session', 'del', 'retired'),
    ])
    return ended.map(({ code }) => code)
  }
  expect((await cli('mqtt', 'retained', 'del', 'old/#')).stderr).toContain('is a filter')
  expect(await codes()).toEqual([0, 0])
  expect(await codes()).toEqual([3, 3])
  expect(await json('mqtt', 'subscription', 'match', 'old/state')).toEqual([])
})

test('a message of the maximum size is retained, queued and delivered among smaller ones', async () => {
  const [client, heard] = await connect(0, 'bulk', { clean: false })
  await client.subscribeAsync('bulk', { qos: 2 })
  const sizes = [1_040_000, 3_137_536 - 'bulk'.length, 0]
  await Promise.all(sizes.map((size) => client.publishAsync('bulk', 'x'.repeat(size), { qos: 2, retain: true })))
  await until('all have arrived', () => heard.length >= sizes.length)
  expect(heard.map((line) => line.length - 'bulk '.length)).toEqual(sizes)
  await client.endAsync()
})

/** Each check stores something through the first broker, awaits `kill`, and looks for it through the last broker. */
const survivors: Record<string, (kill: () => Promise<void>) => Promise<void>> = {
  async queuedMessages(kill) {
    const [tablet] = await connect(0, 'tablet', { clean: false })
    await tablet.subscribeAsync('house/#', { qos: 1 })
    await tablet.endAsync()
    const [writer] = await connect(0, 'house')
    await writer.publishAsync('house/lamp', 'on', { qos: 1 })
    await kill()
    const [other] = await connect(1, 'house')
    await other.publishAsync('house/door', 'open', { qos: 2 })
    const [, heard] = await connect(2, 'tablet', { clean: false })
    await until('it has what it missed', () => heard.length >= 2)
    expect(heard).toEqual(['house/lamp on', 'house/door open'])
  },
  async retainedMessage(kill) {
    const [writer] = await connect(0, 'thermometer')
    await writer.publishAsync('cellar/temperature', '12', { qos: 1, retain: true })
    await kill()
    const [visitor, heard] = await connect(2, 'visitor')
    await visitor.subscribeAsync('cellar/+')
    await until('it comes', () => heard.length > 0)
    expect(heard).toEqual(['cellar/temperature 12'])
  },
  async sharedSubscription(kill) {
    const [miner, early] = await connect(0, 'miner', { clean: false })
    const [mate, others] = await connect(1, 'mate', { clean: false })
    for (const one of [miner, mate]) await one.subscribeAsync('$share/mine/coal', { qos: 1 })
    const carts = Array.from({ length: 60 }, (_, i) => String(i))
    const publish = async (at: number, some: string[]) => {
      const [owner] = await connect(at, 'owner')
      await Promise.all(some.map((cart) => owner.publishAsync('coal', cart, { qos: 1 })))
    }
    await publish(0, carts.slice(0, 30))
    await kill()
    await publish(2, carts.slice(30))
    // It does not subscribe again.
    const [, late] = await connect(2, 'miner', { clean: false })
    await until('nothing is missing', () => new Set([...early, ...others, ...late]).size >= carts.length)
    expect(others.some((line) => Number(line.slice('coal '.length)) >= 30)).toBe(true)
  },
  async will(kill) {
    const [heir, heard] = await connect(2, 'heir')
    await heir.subscribeAsync('estate', { qos: 1 })
    await connect(0, 'uncle', { will: { topic: 'estate', payload: Buffer.from('all yours'), qos: 1, retain: false } })
    await kill()
    await until('it is heard', () => heard.length > 0)
    await heir.publishAsync('estate', 'thanks', { qos: 1 })
    await until('what came later is heard', () => heard.includes('estate thanks'))
    expect(heard).toEqual(['estate all yours', 'estate thanks'])
  },
}

test('queued and retained messages, a shared subscription and a will outlive their broker and the leader of their store', async () => {
  const checks = Object.values(survivors)
  const killed = Promise.withResolvers<void>()
  let waiting = 0
  const killOnceAllWait = () => {
    if (++waiting === checks.length) {
      killed.resolve(
        cluster.killBroker(0).then(() => cluster.killLeaderOf('inbox.store', 'retain.store', 'dist.worker')),
      )
    }
    return killed.promise
  }
  await Promise.all(checks.map((check) => check(killOnceAllWait)))
})

test('a filter that makes no sense ends its client, not the broker', async () => {
  const [odd] = await connect(2, 'odd')
  const [writer, heard] = await connect(2, 'even')
  const closed = new Promise<void>((resolve) => void odd.once('close', () => resolve()))
  odd.subscribe('a\u0001b')
  await closed
  await writer.subscribeAsync('news')
  await writer.publishAsync('news', 'fine', { qos: 1 })
  await until('the broker serves the others', () => heard.length > 0)
  expect(heard).toEqual(['news fine'])
})

test('a client whose filters overlap gets each message, and stays', async () => {
  const options = { clean: false }
  const [both, heard] = await connect(2, 'both', options)
  await both.subscribeAsync(['roof/#', 'roof/+', 'roof/door'], { qos: 1 })
  const [writer] = await connect(1, 'roofer')
  for (const state of ['open', 'shut', 'open again']) await writer.publishAsync('roof/door', state, { qos: 1 })
  await until('all of them are heard', () => heard.length >= 3)
  expect(heard).toEqual(['roof/door open', 'roof/door shut', 'roof/door open again'])
  expect(both.connected).toBe(true)
  await until(
    'the acknowledgements are stored',
    async () => (await json('mqtt', 'session', 'show', 'both')).queued === 0,
  )
  await both.endAsync()
  const [again, rest] = await connect(1, 'both', options)
  await writer.publishAsync('roof/door', 'late', { qos: 1 })
  await until('the last one is heard', () => rest.length > 0)
  // What it had confirmed is not in its queue any more.
  expect(rest).toEqual(['roof/door late'])
  await again.endAsync()
})

test('a client that asks for many things at once, the first time that it is there, stays and has them all', async () => {
  const [eager, heard] = await connect(2, 'eager', { clean: false })
  const filters = Array.from({ length: 12 }, (_, i) => `eager/${i}`)
  await Promise.all([
    ...filters.map((filter) => eager.subscribeAsync(filter, { qos: 1 })),
    ...filters.map((filter) => eager.publishAsync(`to/${filter}`, 'x', { qos: 2 })),
    eager.unsubscribeAsync('never'),
  ])
  for (const filter of filters) await eager.publishAsync(filter, 'back', { qos: 1 })
  await until('all have come', () => heard.length >= filters.length)
  expect(eager.connected).toBe(true)
  expect(heard.sort()).toEqual(filters.map((filter) => `${filter} back`).sort())
  await eager.endAsync()
  expect((await json('mqtt', 'session', 'show', 'eager')).subscriptions).toHaveLength(filters.length)
})

test('of those who share a subscription one gets each message, at whichever broker', async () => {
  const workers = await Promise.all([connect(1, 'w1'), connect(2, 'w2'), connect(2, 'w3', { clean: false })])
  for (const [worker] of workers) await worker.subscribeAsync('$share/workers/jobs/#', { qos: 1 })
  const [boss] = await connect(1, 'boss')
  const jobs = Array.from({ length: 60 }, (_, i) => `jobs/${i % 3} ${i}`)
  await Promise.all(jobs.map((job) => boss.publishAsync(...(job.split(' ') as [string, string]), { qos: 1 })))
  const done = () => workers.flatMap(([, heard]) => heard)
  await until('all jobs are done', () => done().length >= jobs.length)
  expect(done().sort()).toEqual(jobs.sort())
  for (const [, heard] of workers) expect(heard.length).toBeGreaterThan(0)
  await workers[0]![0].unsubscribeAsync('$share/workers/jobs/#')
  const before = workers[0]![1].length
  await Promise.all(jobs.map((job) => boss.publishAsync(...(job.split(' ') as [string, string]), { qos: 1 })))
  await until('the others do them', () => done().length >= 2 * jobs.length)
  expect(workers[0]![1]).toHaveLength(before)

  const published = Promise.all(
    jobs.map((job) => boss.publishAsync(...(job.split(' ') as [string, string]), { qos: 1 })),
  )
  await cluster.killLeaderOf('dist.worker')
  await published
  await until('they are done though a node that led has died', () => done().length >= 3 * jobs.length)
})

test('what one client publishes goes to one member of an ordered group, in order', async () => {
  const workers = await Promise.all([connect(1, 'o1'), connect(2, 'o2'), connect(2, 'o3', { clean: false })])
  for (const [worker] of workers) await worker.subscribeAsync('$oshare/line/steps/#', { qos: 1 })
  const names = ['ann', 'bob', 'cem', 'dee']
  const steps = Array.from({ length: 25 }, (_, i) => String(i))
  const publishers = await Promise.all(names.map((name, i) => connect(1 + (i % 2), name)))
  await Promise.all(
    publishers.flatMap(([publisher], i) =>
      steps.map((step) => publisher.publishAsync(`steps/${names[i]}`, step, { qos: 1 })),
    ),
  )
  await until('all steps are there', () => workers.flatMap(([, heard]) => heard).length >= names.length * steps.length)
  for (const name of names) {
    const lines = workers.map(([, heard]) => heard.filter((line) => line.startsWith(`steps/${name} `)))
    expect(lines.filter((some) => some.length > 0)).toEqual([steps.map((step) => `steps/${name} ${step}`)])
  }
})

test('a broker that was only paused goes on; clients whose wills were published meanwhile come back, and leave new ones', async () => {
  const [ear, heard] = await connect(2, 'listener')
  await ear.subscribeAsync('lost', { qos: 1 })
  const options = {
    clean: false,
    will: { topic: 'lost', payload: Buffer.from('quiet'), qos: 1 as const, retain: false },
  }
  const [quiet, got] = await connect(1, 'quiet', options)
  await quiet.subscribeAsync('news', { qos: 1 })
  const [calm] = await connect(1, 'calm')
  const { pid } = cluster.broker(1)
  process.kill(pid, 'SIGSTOP')
  try {
    await until('it is missed', () => heard.length > 0)
    await ear.publishAsync('news', 'while it slept', { qos: 1 })
  } finally {
    process.kill(pid, 'SIGCONT')
  }
  await ear.publishAsync('news', 'afterwards', { qos: 1 })
  await until('it ends the connection that is believed to have ended', () => !quiet.connected)
  expect(calm.connected).toBe(true)
  const [, rest] = await connect(1, 'quiet', options)
  await until('nothing is missing', () => new Set([...got, ...rest]).size === 2)
  expect(heard).toEqual(['lost quiet'])
  await cluster.killBroker(1)
  await until('the new will is published', () => heard.length > 1)
  expect(heard).toEqual(['lost quiet', 'lost quiet'])
})

test('a broker that is killed loses nothing that it confirmed, and the will of its client is published once', async () => {
  const [phone] = await connect(2, 'archive', { clean: false })
  await phone.subscribeAsync('log/#', { qos: 2 })
  await phone.endAsync()
  const [, heard] = await connect(2, 'family').then(async (all) => {
    await all[0].subscribeAsync('wills')
    return all
  })
  await connect(1, 'mortal', { will: { topic: 'wills', payload: Buffer.from('farewell'), qos: 1, retain: false } })

  // It goes on at another broker, as any client does, and sends again what was not confirmed.
  const servers = [1, 2].map((at) => cluster.addressOf(at))
  const writer = cluster.open({ servers, clientId: 'busy', clean: false, reconnectPeriod: 50 })
  await new Promise<void>((resolve) => void writer.once('connect', () => resolve()))
  const lines = Array.from({ length: 200 }, (_, i) => `log/${i % 7} ${i}`)
  let confirmed = 0
  const publish = async (line: string, i: number): Promise<void> => {
    await writer.publishAsync(...(line.split(' ') as [string, string]), { qos: i % 2 === 0 ? 1 : 2 })
    if (++confirmed === 20) await cluster.killBroker(1)
  }
  await Promise.all(lines.map(publish))

  const [, kept] = await connect(2, 'archive', { clean: false })
  await until('nothing is missing', () => new Set(kept).size >= lines.length)
  expect([...new Set(kept)].sort()).toEqual(lines.sort())
  await until('the will is heard', () => heard.length > 0)
  const [later] = await connect(2, 'after')
  await later.publishAsync('wills', 'later', { qos: 1 })
  await until('what came later is heard', () => heard.includes('wills later'))
  expect(heard).toEqual(['wills farewell', 'wills later'])
})

test('a broker that is back before anybody missed it publishes the wills of the clients that it had', async () => {
  const [ear, heard] = await connect(2, 'ear')
  await ear.subscribeAsync('last words')
  await connect(0, 'brief', { will: { topic: 'last words', payload: Buffer.from('so long'), qos: 1, retain: false } })
  await cluster.killBroker(0)
  await cluster.startBroker(0)
  await until('the will is heard', () => heard.length > 0)
  expect(heard).toEqual(['last words so long'])
})
