/** Connected and new subscribers end with the same retained value. */
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { InboxCommand, RetainCommand, RetainQuery } from '@base-kv/state-client'
import { currentSimulation, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { fromBytes, type Packet, retainedMessage } from '../../src/index.ts'
import { tenant } from '../stores.ts'
import { publish } from '../test-client.ts'
import type { Broker, StartServices } from './host.ts'

type Client = Awaited<ReturnType<Broker['connect']>>

const retain = (payload: string, qos = 1, topic = 'a/b') => publish(payload, qos, { retain: true, topic })
const subscriber = async (at: Broker, id: string, clean: boolean) =>
  (await at.connect(id, { clean })).subscribe('a/+', 2)

function lastValues(client: Client) {
  const values = new Map(client.all('publish').map(({ topic, payload }) => [topic, String(payload)]))
  return Object.fromEntries([...values].filter(([, value]) => value))
}

async function storedValues({ state }: Broker) {
  const { messages: stored } = await state.retained.match({ tenant, filter: 'a/+' })
  return Object.fromEntries(stored!.map(({ topic, packet }) => [topic, String(fromBytes<Packet>(packet!).payload)]))
}

/** Withholds the reply to the broker's next call of this kind to retain.store. */
function stallAfter(broker: Broker, kind: number, write: boolean) {
  const [reached, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  broker.faults.aroundRetained = async (call, run) => {
    if (call.kind !== kind || call.write !== write) return run()
    broker.faults.aroundRetained = (_call, next) => next()
    const reply = await run()
    reached.resolve()
    await resumed.promise
    return reply
  }
  return { reached: reached.promise, resume: resumed.resolve }
}

export function retainedSuite(startServices: StartServices): void {
  describe.each([false, true])('clean subscriber: %s', (clean) => {
    test.each([
      ['two brokers', 2],
      ['one broker', 1],
    ])('concurrent publishers at %s are delivered once each, in the stored order', async (_name, count) => {
      const stores = await startServices()
      const brokers = await stores.twoBrokers()
      const { random } = currentSimulation().guest
      for (const { faults } of brokers) {
        faults.aroundRetained = faults.around = (_call, run) => run().finally(() => sleep(random.between(0, 20)))
      }
      const sub = await subscriber(brokers[0], 'sub', clean)
      const pubs = await Promise.all([0, 1, 2].map((at) => brokers[at % count]!.connect(`pub${at}`)))
      const rounds = 30
      for (let round = 0; round < rounds; round++) {
        // Opposite orders within the batches, and removals too.
        for (const [at, pub] of pubs.entries()) {
          const topics = at % 2 ? [`a/x${round}`, `a/y${round}`] : [`a/y${round}`, `a/x${round}`]
          pub.send(...topics.map((topic) => retain(at === 2 ? '' : `from ${at}`, 1, topic)))
        }
        await Promise.all(pubs.map((pub) => pub.expect('puback', 2 * (round + 1))))
      }
      await sub.expect('publish', 6 * rounds)
      expect(lastValues(sub)).toEqual(await storedValues(brokers[1]))
      await sleep(3_000)
      expect(sub.payloads).toHaveLength(6 * rounds)
    })

    test.each(['new', ''])('a stalled broker delays a later message %j briefly, and is corrected', async (newer) => {
      const stores = await startServices()
      const [one, two] = await stores.twoBrokers()
      const sub = await subscriber(two, 'sub', clean)
      const [first, second] = [await one.connect('first'), await two.connect('second')]
      const stall = stallAfter(one, RetainCommand.replace, true)
      first.send(retain('old'))
      await stall.reached
      second.send(retain(newer))
      await second.expect('puback')
      stall.resume()
      await sub.expect('publish', 3)
      expect(sub.all('publish').map(({ payload, retain }) => [String(payload), retain])).toEqual([
        [newer, false],
        ['old', false],
        [newer, true],
      ])
      expect(lastValues(sub)).toEqual(await storedValues(one))
    })

    test('a later message waits for the release of a QoS 2 message, when many clients deliver that', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      const sub = await subscriber(one, 'sub', clean)
      sub.ignores = ['publish']
      const pub = await one.connect('pub')
      pub.send(retain('old', 2), retain('other', 1, 'a/c'), retain('new', 1))
      await pub.expect('puback', 2)
      await sleep(3_000)
      expect(sub.payloads).toEqual(['old', 'other'])
      sub.send({ cmd: 'pubrec', messageId: sub.all('publish')[0]!.messageId })
      await sub.payloadsUpTo('new')
      expect(sub.received.slice(-2).map(({ cmd }) => cmd)).toEqual(['pubrel', 'publish'])
    })

    test('a page that was read before a live message is not sent after it', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      const pub = await one.connect('pub')
      pub.send(retain('old'), retain('other', 1, 'a/c'))
      await pub.expect('puback', 2)
      const stall = stallAfter(one, RetainQuery.match, false)
      const sub = await subscriber(one, 'sub', clean)
      await stall.reached
      pub.send(retain('new'))
      await sub.payloadsUpTo('new')
      stall.resume()
      expect(await sub.payloadsUpTo('other')).toEqual(['new', 'other'])
    })
  })

  test('batches that wait for each other on different topics do not wait for the timeout', async () => {
    const stores = await startServices()
    const brokers = await stores.twoBrokers()
    const sub = await subscriber(brokers[0], 'sub', false)
    const pubs = await Promise.all(brokers.map((one, at) => one.connect(`pub${at}`)))
    for (const { faults } of brokers) {
      let calls = 0
      faults.aroundRetained = (_call, run) => sleep(50 * calls++).then(run)
    }
    const startMs = performance.now()
    pubs[0]!.send(retain('0', 1, 'a/x'), retain('0', 1, 'a/y'))
    pubs[1]!.send(retain('1', 1, 'a/y'), retain('1', 1, 'a/x'))
    await sub.expect('publish', 4)
    // Simulated time.
    expect(performance.now() - startMs).toBeLessThan(1_000)
    expect(lastValues(sub)).toEqual({ 'a/x': '1', 'a/y': '0' })
  })

  test('a subscriber that gets the earlier of two concurrent messages gets the later one too', async () => {
    const stores = await startServices()
    const [one, two] = await stores.twoBrokers()
    const [first, second] = [await one.connect('first'), await two.connect('second')]
    const stall = stallAfter(one, RetainCommand.replace, true)
    first.send(retain('old'))
    await stall.reached
    second.send(retain('new'))
    await until('both are stored', async () => (await storedValues(two))['a/b'] === 'new')
    const sub = await subscriber(two, 'sub', false)
    await sub.expect('publish')
    stall.resume()
    await sub.expect('publish', 3)
    expect(sub.payloads).toEqual(['new', 'old', 'new'])
    expect(sub.all('publish')[2]?.retain).toBe(false)
  })

  test('a live message that another one overtakes on its way is corrected', async () => {
    const stores = await startServices()
    const [one, two] = await stores.twoBrokers()
    const sub = await subscriber(two, 'sub', true)
    two.faults.aroundLive = ({ payload }, run) => void (String(payload) === 'old' ? setTimeout(run, 200) : run())
    const [first, second] = [await one.connect('first'), await two.connect('second')]
    first.send(retain('old'))
    await first.expect('puback')
    second.send(retain('new'))
    await sub.expect('publish', 3)
    expect(sub.payloads).toEqual(['new', 'old', 'new'])
  })

  test('a QoS 0 message that overtakes the queue is sent again', async () => {
    const stores = await startServices()
    const one = await stores.broker()
    const sub = await subscriber(one, 'sub', false)
    ;(await one.connect('pub')).send(retain('old', 1), retain('new', 0))
    await sub.expect('publish', 3)
    expect(sub.payloads).toEqual(['new', 'old', 'new'])
  })

  test('a backlog that ends with the retained value causes no further message', async () => {
    const stores = await startServices()
    const one = await stores.broker()
    await (await subscriber(one, 'sub', false)).disconnect()
    const pub = await one.connect('pub')
    const payloads = Array.from({ length: 200 }, (_, at) => String(at).padEnd(10_000))
    pub.send(...payloads.map((payload) => retain(payload)))
    await pub.expect('puback', payloads.length)
    one.faults.around = (_call, run) => sleep(400).then(run)
    const sub = await subscriber(one, 'sub', false)
    await sub.expect('publish', payloads.length + 1)
    await sleep(3_000)
    expect(sub.all('publish').filter(({ retain }) => retain)).toHaveLength(1)
    expect(sub.payloads.at(-1)).toBe(payloads.at(-1))
  })

  describe.each([
    ['lasts for minutes', 30, 90_000],
    ['has thousands of topics', 4_200, 0],
  ])('after a backlog that %s', (_name, topics, pauseMs) => {
    test.each(['SUBSCRIBE', 'QoS 0'])('a subscriber has the newer values that it got by %s', async (way) => {
      const stores = await startServices()
      const [one, two] = [await stores.broker(), await stores.broker({ queueMax: 10_000 })]
      await (await subscriber(two, 'sub', false)).disconnect()
      const pub = await one.connect('pub')
      const all = (payload: string, qos: number) =>
        Array.from({ length: topics }, (_, at) => retain(payload, qos, `a/${at}`))
      // These fill the client's window, and those for `a/same` and `a/removed` are not outdated.
      const first = Array.from({ length: 1_001 }, () => publish('', 1, { topic: 'a/first' }))
      pub.send(...first, ...all('old', 1), retain('same', 1, 'a/same'), retain('', 1, 'a/removed'))
      await pub.expect('puback', first.length + topics + 2)
      const update = async () => {
        pub.send(...all('new', 0), publish('', 1, { topic: 'done' }))
        await pub.expect('puback', pub.all('puback').length + 1)
      }
      if (way === 'SUBSCRIBE') await update()
      const sub = await two.connect('sub', {}, ['publish'])
      await (way === 'SUBSCRIBE' ? sub.subscribe('a/+', 2) : update())
      await until('it has the new values', () => sub.payloads.filter((one) => one === 'new').length === topics)
      await sleep(pauseMs)
      sub.ignores = []
      sub.send(...sub.all('publish').flatMap(({ messageId }) => (messageId ? { cmd: 'puback', messageId } : [])))
      await sleep(20_000)
      expect(lastValues(sub)).toEqual({
        ...Object.fromEntries(all('', 0).map(({ topic }) => [topic, 'new'])),
        'a/same': 'same',
      })
      const countOf = (name: string) => sub.all('publish').filter(({ topic }) => topic === name).length
      expect(countOf('a/removed')).toBe(1)
      if (way === 'QoS 0') expect(countOf('a/same')).toBe(1)
    })
  })

  test('a failed message does not hold up the next one', async () => {
    const stores = await startServices()
    const [one, two] = await stores.twoBrokers()
    const sub = await subscriber(two, 'sub', false)
    const [first, second] = [await one.connect('first'), await two.connect('second')]
    one.faults.around = (call, run) =>
      call.kind === InboxCommand.insert ? Promise.reject(new KvError('TryLater', 'no leader')) : run()
    first.send(retain('old'))
    await first.closed()
    const startMs = performance.now()
    second.send(retain('new'))
    expect(await sub.payloadsUpTo('new')).toEqual(['new'])
    // Simulated time.
    expect(performance.now() - startMs).toBeLessThan(1_000)
  })

  test('a retained message that was stored without a version is sent, and its successor has one', async () => {
    const one = await (await startServices()).broker()
    const stored = async () => (await one.state.retained.match({ tenant, filter: 'a/b' })).messages?.[0]
    await one.state.retained.retain({ tenant, messages: [retainedMessage(retain('2'))] })
    expect([await storedValues(one), (await stored())?.version]).toEqual([{ 'a/b': '2' }, 0])
    const pub = await one.connect('pub')
    pub.send(retain('3'))
    await pub.expect('puback')
    expect(await storedValues(one)).toEqual({ 'a/b': '3' })
    expect((await stored())?.version).toBeGreaterThan(0)
  })
}
