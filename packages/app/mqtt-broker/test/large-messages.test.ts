/** Large messages for many clients on slow links: they share their payload, stay within the memory budget, and all arrive. */
import { expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { inboxCalls } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { sleep, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { type FailingBroker, startCluster, type TestClient } from './failing-brokers.ts'
import { publish, subscribe } from './servers.ts'

const KIB = 1024
const IMAGE_BYTES = 256 * KIB
/** A quarter of it, 16 images, is for messages. */
const memoryBytes = 64 * IMAGE_BYTES
const ids = Array.from({ length: 60 }, (_, at) => `device${at}`)
const imageOf = (name: string) => Buffer.alloc(IMAGE_BYTES, name)

/** The links of clients, each of which takes `bytesPerSecond`. */
class SlowLinks {
  /** The most buffers of a whole image that sockets were writing from at once. */
  imagesMax = 0
  readonly #writing = new Map<TestClient, ArrayBufferLike>()
  readonly #bytesPerSecond: number

  constructor(bytesPerSecond: number) {
    this.#bytesPerSecond = bytesPerSecond
  }

  add(client: TestClient): TestClient {
    const { far } = client
    const write = far._write.bind(far)
    far._write = (chunk: Buffer, encoding, done) => {
      if (chunk.buffer.byteLength >= IMAGE_BYTES) this.#writing.set(client, chunk.buffer)
      this.imagesMax = Math.max(this.imagesMax, new Set(this.#writing.values()).size)
      const pass = () => {
        this.#writing.delete(client)
        write(chunk, encoding, done)
      }
      setTimeout(pass, (1_000 * chunk.length) / this.#bytesPerSecond)
    }
    return client
  }

  connect(broker: FailingBroker, clientId: string, clean = false): TestClient {
    const client = this.add(broker.open())
    client.send({ cmd: 'connect', clientId, clean })
    return client
  }
}

async function start() {
  const one = await (await startCluster()).broker({ memoryBytes })
  const source = await one.connect('source', { clean: true })
  async function send(topic: string, payload: Buffer | string, more = {}): Promise<void> {
    source.send(publish(payload, 1, { topic, ...more }))
    await source.expect('puback', source.all('puback').length + 1)
  }
  const join = (qos = 1) => Promise.all(ids.map(async (id) => (await one.connect(id)).subscribe(`${id}/#`, qos)))
  async function joinFor(filter: string, clean = false): Promise<TestClient[]> {
    return Promise.all(ids.map(async (id) => (await one.connect(id, { clean })).subscribe(filter, 1)))
  }
  return { one, send, join, joinFor, links: new SlowLinks(128 * KIB) }
}

const leave = (devices: TestClient[]) => Promise.all(devices.map((one) => one.disconnect())).then(() => sleep(100))

async function expectImages(devices: TestClient[], nameOf: (at: number) => string): Promise<void> {
  const isDone = (one: TestClient) => one.socket.destroyed || one.all('publish').length > 0
  await until('all have their image', () => devices.every(isDone), 120_000)
  const intact = devices.filter((one, at) =>
    imageOf(nameOf(at)).equals((one.all('publish')[0]?.payload as Buffer) ?? Buffer.alloc(0)),
  )
  expect(intact).toHaveLength(devices.length)
}

test.each([true, false])('connected devices (clean: %s) share the payload of a broadcast', async (clean) => {
  const { one, send, joinFor, links } = await start()
  const devices = (await joinFor('firmware', clean)).map((device) => links.add(device))
  await send('firmware', imageOf('all'))
  await expectImages(devices, () => 'all')
  expect([links.imagesMax, one.errors]).toEqual([1, []])
})

test('devices that return together share the payload of their queued copies', async () => {
  const { one, send, joinFor, links } = await start()
  await leave(await joinFor('firmware'))
  await send('firmware', imageOf('all'))
  await expectImages(
    ids.map((id) => links.connect(one, id)),
    () => 'all',
  )
  expect([links.imagesMax, one.errors]).toEqual([1, []])
})

test.each([true, false])('devices (clean: %s) that subscribe together share a retained payload', async (clean) => {
  const { one, send, links } = await start()
  await send('firmware', imageOf('all'), { retain: true })
  const devices = ids.map((id) => links.connect(one, id, clean))
  for (const device of devices) device.send(subscribe('firmware', 1))
  await expectImages(devices, () => 'all')
  expect([links.imagesMax, one.errors]).toEqual([1, []])
})

test.each([
  ['connected', 1],
  ['connected', 2],
  ['returning', 1],
  ['returning', 2],
])('%s devices get different images at QoS %i in turn, and a small message does not wait', async (state, qos) => {
  const { one, send, join, links } = await start()
  await (await (await one.connect('archive')).subscribe('meter', 1)).disconnect()
  await send('meter', 'reading')
  let devices = await join(qos)
  if (state === 'returning') await leave(devices)
  else for (const device of devices) links.add(device)
  const source = await one.connect('images', { clean: true })
  source.send(...ids.map((id) => publish(imageOf(id), qos, { topic: `${id}/firmware` })))
  await source.expect(qos === 1 ? 'puback' : 'pubcomp', ids.length)
  if (state === 'returning') devices = ids.map((id) => links.connect(one, id))
  await sleep(500)
  const archive = await one.connect('archive')
  await sleep(100)
  expect(archive.payloads).toEqual(['reading'])
  await expectImages(devices, (at) => ids[at]!)
  expect(one.errors).toEqual([])
  expect(links.imagesMax).toBeLessThanOrEqual(16)
})

/** How long a bystander takes to get an image, 200 retained values, and CONNACK for a clean start that discards an image. */
async function bystanderWaitMs({ one, send }: Awaited<ReturnType<typeof start>>, disturb: () => Promise<void>) {
  const bystander = await (await one.connect('bystander')).subscribe('own', 1)
  await (await (await one.connect('restarts')).subscribe('old', 1)).disconnect()
  await send('old', imageOf('old'))
  await retainConfiguration(send)
  await disturb()
  const startMs = performance.now()
  await send('own', imageOf('own'))
  bystander.send(subscribe('configuration/#', 1))
  await one.connect('restarts', { clean: true })
  await until('the bystander has everything', () => bystander.all('publish').length === 201, 120_000)
  return performance.now() - startMs
}

async function retainConfiguration(send: Awaited<ReturnType<typeof start>>['send']): Promise<void> {
  for (let at = 0; at < 200; at++) await send(`configuration/${at}`, Buffer.alloc(500), { retain: true })
}

test('a slow viewer that holds most of the memory delays no bystander', async () => {
  const site = await start()
  const { one, send } = site
  const waitMs = await bystanderWaitMs(site, async () => {
    await (await one.connect('recorder')).subscribe('camera', 1)
    new SlowLinks(32 * KIB).add(await (await one.connect('viewer', { clean: true })).subscribe('camera', 1))
    for (let at = 0; at < 14; at++) await send('camera', imageOf(`frame ${at}`))
  })
  expect(waitMs).toBeLessThan(1_000)
  expect(one.errors).toEqual([])
})

test.each([1, 2])('slow devices whose sockets leave room delay no bystander (QoS %i)', async (qos) => {
  const site = await start()
  const { one, join } = site
  const slow = ids.slice(0, 10)
  let devices: TestClient[] = []
  const waitMs = await bystanderWaitMs(site, async () => {
    await leave(await join(qos))
    const source = await one.connect('images', { clean: true })
    const images = slow.flatMap((id) => [1, 2, 3].map((part) => publish(imageOf(id + part), qos, { topic: `${id}/x` })))
    source.send(...images)
    await source.expect(qos === 1 ? 'puback' : 'pubcomp', images.length)
    const links = new SlowLinks(32 * KIB)
    devices = slow.map((id) => links.connect(one, id))
    await sleep(1_000)
  })
  expect(waitMs).toBeLessThan(1_000)
  await until('all have their images', () => devices.every((device) => device.all('publish').length === 3), 120_000)
  expect(one.errors).toEqual([])
})

test('returning devices get their different images while they subscribe to retained values', async () => {
  const { one, send, join } = await start()
  await leave(await join())
  await retainConfiguration(send)
  const returning = ids.slice(0, 20)
  for (const id of returning) await send(`${id}/firmware`, imageOf(id))
  one.faults.around = async (_call, run) => (await sleep(20), run())
  const devices = returning.map(() => one.open())
  for (const [at, device] of devices.entries())
    device.send({ cmd: 'connect', clientId: ids[at], clean: false }, subscribe('configuration/#', 1))
  await until('all have everything', () => devices.every((device) => device.all('publish').length === 201), 60_000)
  expect(one.errors).toEqual([])
})

test('devices that subscribe together record few large retained messages at once', async () => {
  const { one, send, joinFor } = await start()
  await send('firmware', imageOf('all'), { retain: true })
  let [bytes, bytesMax] = [0, 0]
  one.faults.around = async ({ body }, run) => {
    bytesMax = Math.max(bytesMax, (bytes += body.length))
    await sleep(50)
    bytes -= body.length
    return run()
  }
  await expectImages(await joinFor('firmware'), () => 'all')
  expect(bytesMax).toBeGreaterThan(IMAGE_BYTES)
  expect(bytesMax).toBeLessThan(4 * IMAGE_BYTES)
})

test.each([1, 2])('a QoS 0 stream that keeps the socket full leaves room for a message at QoS %i', async (qos) => {
  const { one, links } = await start()
  const device = links.add(await (await (await one.connect('device')).subscribe('video', 0)).subscribe('command', qos))
  const source = await one.connect('camera', { clean: true })
  for (let at = 0; at < 600; at++) {
    source.send(publish(Buffer.alloc(15 * KIB), 0, { topic: 'video' }))
    if (at === 200) source.send(publish('stop', qos, { topic: 'command' }))
    await sleep(100)
  }
  expect(device.all('publish').filter(({ topic }) => topic === 'command')).toHaveLength(1)
})

test('returning devices stay connected although one write marks several of their large QoS 2 messages', async () => {
  const { one, join, links } = await start()
  await leave(await join(2))
  const source = await one.connect('images', { clean: true })
  const partsOf = (id: string) => [1, 2, 3, 4].map((part) => Buffer.alloc(80 * KIB, id + part))
  source.send(...ids.flatMap((id) => partsOf(id).map((part) => publish(part, 2, { topic: `${id}/x` }))))
  await source.expect('pubcomp', 4 * ids.length)
  const devices = ids.map((id) => links.connect(one, id))
  const isDone = (device: TestClient) => device.socket.destroyed || device.all('publish').length === 4
  await until('all have their parts', () => devices.every(isDone), 200_000)
  expect(one.errors).toEqual([])
})

test('sessions on an unavailable range delay the large messages of others only briefly', async () => {
  const { one, send, join } = await start()
  const cutOff = ids.slice(0, 2)
  await leave(await join())
  await (await (await one.connect('bystander')).subscribe('own', 1)).disconnect()
  for (const topic of ['own', ...cutOff.map((id) => `${id}/x`)]) await send(topic, imageOf(topic))
  one.faults.around = async ({ write, kind, body }, run) => {
    const request = !write && kind === inboxCalls.fetch.kind ? v1.FetchRequest.decode(body) : null
    if (!request || !cutOff.includes(request.client) || request.messageBytesMax < IMAGE_BYTES) return run()
    throw new KvError('TryLater', 'the range has no leader')
  }
  for (const id of cutOff) await one.connect(id)
  await sleep(100)
  const bystander = await one.connect('bystander')
  await until('the image arrives', () => bystander.all('publish').length > 0, 3_000)
})

test('clean sessions whose sockets hold different images are disconnected at the bound', async () => {
  const { one, send, links } = await start()
  const devices = []
  for (const id of ids) devices.push(links.add(await (await one.connect(id, { clean: true })).subscribe(id, 1)))
  for (const id of ids) await send(id, imageOf(id))
  expect(one.server.clients - 1).toBeGreaterThan(8)
  expect(one.server.clients - 1).toBeLessThanOrEqual(16)
})

test('devices that start clean together read few of their large messages at once', async () => {
  const { one, send, joinFor } = await start()
  await leave(await joinFor('firmware'))
  await send('firmware', imageOf('all'))
  let [bytes, bytesMax] = [0, 0]
  one.faults.around = async (call, run) => {
    const reply = await run()
    if (call.write || call.kind !== inboxCalls.fetch.kind) return reply
    bytesMax = Math.max(bytesMax, (bytes += reply.length))
    await sleep(50)
    bytes -= reply.length
    return reply
  }
  await Promise.all(ids.map((id) => one.connect(id, { clean: true })))
  expect(bytesMax).toBeGreaterThan(IMAGE_BYTES)
  expect(bytesMax).toBeLessThan(4 * IMAGE_BYTES)
})

test('a queue of large and small messages arrives in order', async () => {
  const { one, send } = await start()
  await (await (await one.connect('device')).subscribe('a/b', 1)).disconnect()
  const sizes = [10, 100 * KIB, 100 * KIB, 10, 10, 300 * KIB, 70 * KIB, 900 * KIB, 10, 64 * KIB, 10]
  for (const size of sizes) await send('a/b', Buffer.alloc(size))
  const received = await (await one.connect('device')).expect('publish', sizes.length)
  expect(received.map(({ payload }) => payload?.length)).toEqual(sizes)
})

test('a message that takes many drain timeouts arrives, and a link that stops is closed', async () => {
  const { one, send } = await start()
  const device = new SlowLinks(16 * KIB).add(await (await one.connect('device')).subscribe('a/b', 1))
  const image = Buffer.alloc(1_024 * KIB)
  await send('a/b', image)
  await until('it arrives', () => device.socket.destroyed || device.all('publish').length > 0, 120_000)
  expect([device.all('publish').length, one.errors]).toEqual([1, []])
  await send('a/b', image)
  await sleep(20_000)
  device.far._write = () => {}
  await until('it is closed', () => one.errors.includes('drain timeout'), 20_000)
})

test.each([
  ['returning', 'at QoS 2', 2, {}],
  ['connected', 'at QoS 2', 2, {}],
  ['returning', 'with an expiry', 1, { properties: { messageExpiryInterval: 86_400 } }],
])('%s devices stay connected although a short message %s precedes their large one', async (state, _, qos, more) => {
  const { one, join } = await start()
  const links = new SlowLinks(32 * KIB)
  let devices = await join(qos)
  if (state === 'returning') await leave(devices)
  else for (const device of devices) links.add(device)
  const source = await one.connect('images', { clean: true, protocolVersion: 5 })
  const messagesOf = (id: string) => ['notice', Buffer.alloc(200 * KIB, id)]
  source.send(
    ...ids.flatMap((id) => messagesOf(id).map((payload) => publish(payload, qos, { topic: `${id}/x`, ...more }))),
  )
  await source.expect(qos === 1 ? 'puback' : 'pubcomp', 2 * ids.length)
  if (state === 'returning') devices = ids.map((id) => links.connect(one, id))
  const isDone = (device: TestClient) => device.socket.destroyed || device.all('publish').length === 2
  await until('all have both', () => devices.every(isDone), 200_000)
  expect(one.errors).toEqual([])
})

test('devices that reconnect all get their different retained images, although these exceed the budget', async () => {
  const { one, send } = await start()
  const fleet = ids.slice(0, 30)
  for (const id of fleet) await send(id, imageOf(id), { retain: true })
  const links = new SlowLinks(32 * KIB)
  async function attempts(id: string): Promise<number> {
    for (let count = 1; count < 30; count++) {
      const device = links.connect(one, id, true)
      device.send(subscribe(id, 1))
      await until('the attempt ends', () => device.socket.destroyed || device.all('publish').length > 0, 60_000)
      if (device.all('publish').length > 0) return count
      await sleep(1_000)
    }
    return Infinity
  }
  expect(Math.max(...(await Promise.all(fleet.map(attempts))))).toBeLessThan(30)
})

test('a backlog of large messages that grow is read several at a time', async () => {
  const { one, send } = await start()
  await (await (await one.connect('device')).subscribe('state', 1)).disconnect()
  for (let at = 0; at < 60; at++) await send('state', Buffer.alloc(70 * KIB + at))
  let reads = 0
  one.faults.around = ({ write, kind }, run) => ((reads += Number(!write && kind === inboxCalls.fetch.kind)), run())
  await (await one.connect('device')).expect('publish', 60)
  expect(reads).toBeLessThan(30)
})

test('devices that vanish with most of the memory delay a bystander for one drain timeout, whatever their keep-alive', async () => {
  const site = await start()
  const { one, send } = site
  const waitMs = await bystanderWaitMs(site, async () => {
    for (const id of ids.slice(0, 12)) {
      const device = await (await one.connect(id, { keepalive: 70 })).subscribe(id, 1)
      device.far._write = () => {}
      await send(id, imageOf(id))
    }
  })
  expect(waitMs).toBeGreaterThan(1_000)
  expect(waitMs).toBeLessThan(11_000)
  await sleep(5_000)
  // The other seven hold less than half of the memory.
  expect(one.errors).toEqual(Array(5).fill('drain timeout'))
})
