/** Members join and leave a shared subscription while messages are published. */
import { describe, expect, jest } from '@jest/globals'
import { DistCommand, DistQuery } from '@base-kv/state-client'
import { sleep, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { DRAIN_MS } from '../../src/index.ts'
import { tenant } from '../stores.ts'
import { publish, subscribe } from '../test-client.ts'
import type { Broker, StartServices } from './host.ts'

const GROUP = '$share/g/a/b'
const unsubscribe = { cmd: 'unsubscribe', unsubscriptions: [GROUP] }

const member = async (at: Broker, id: string, clean: boolean) => (await at.connect(id, { clean })).subscribe(GROUP, 1)

async function members({ state }: Broker) {
  const { routes } = await state.routes.list({ tenant })
  return routes!.filter(({ group }) => group).map(({ receiver }) => receiver)
}

/** Holds the broker's next such call to dist.worker, before the store sees it or after it has answered. */
function hold(at: Broker, call: { kind: number; write: boolean }, when: 'request' | 'reply') {
  const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  at.faults.aroundRoutes = async ({ kind, write }, run) => {
    if (kind !== call.kind || write !== call.write) return run()
    at.faults.aroundRoutes = (_call, next) => next()
    const reply = when === 'reply' ? await run() : null
    reached.resolve()
    await released.promise
    return reply ?? run()
  }
  return { reached: reached.promise, release: () => released.resolve() }
}
const add = { kind: DistCommand.add, write: true }
const match = { kind: DistQuery.match, write: false }

export function groupMembershipSuite(startServices: StartServices): void {
  test('a broker has removed its clean members when it has closed', async () => {
    const stores = await startServices()
    const [one, two] = await stores.twoBrokers()
    await Promise.all([member(one, 'clean', true), member(two, 'other', true)])
    one.faults.aroundRoutes = (call, run) => (call.write ? sleep(500).then(run) : run())
    await one.close()
    expect(await members(two)).toEqual(['other'])
  })

  describe.each([true, false])('a member (clean: %s)', (clean) => {
    test('has left its group when it gets UNSUBACK', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      const [leaver, other] = [await member(one, 'leaver', clean), await member(one, 'other', clean)]
      // Other removals, of the session's own routes, are not delayed.
      const { routes } = one.state
      const [reached, released, removeRoutes] = [
        Promise.withResolvers<void>(),
        Promise.withResolvers<void>(),
        routes.remove.bind(routes),
      ]
      routes.remove = async (request) => {
        if (request.routes!.some(({ group }) => group)) {
          reached.resolve()
          await released.promise
        }
        return removeRoutes(request)
      }
      leaver.send(unsubscribe)
      await reached.promise
      leaver.send({ cmd: 'pingreq' })
      await leaver.expect('pingresp')
      const early = leaver.all('unsuback')
      released.resolve()
      expect(early).toEqual([])

      await leaver.expect('unsuback')
      expect(await members(one)).toEqual(['other'])
      const jobs = Array.from({ length: 20 }, (_, at) => String(at))
      other.send(...jobs.map((job) => publish(job)))
      expect(await other.payloadsUpTo('19')).toEqual(jobs)
      expect(leaver.payloads).toEqual([])
    })

    test('gets the messages of a $ topic', async () => {
      const one = await (await startServices()).broker()
      const worker = await (await one.connect('worker', { clean })).subscribe('$share/g/$app/#', 1)
      worker.send(publish('job', 1, { topic: '$app/x' }))
      expect(await worker.expect('publish')).toMatchObject([{ topic: '$app/x', qos: 1 }])
    })

    test('is disconnected without UNSUBACK if it cannot be removed', async () => {
      const stores = await startServices()
      const one = await stores.broker()
      const leaver = await member(one, 'leaver', clean)
      jest.spyOn(one.state.routes, 'remove').mockRejectedValueOnce(new Error('no leader'))
      leaver.send(unsubscribe)
      await leaver.closed()
      expect(leaver.all('unsuback')).toEqual([])
      expect(one.errors).toEqual(['no leader'])
    })

    test('that leaves and joins again gets each message once', async () => {
      const stores = await startServices()
      const [one, two] = await stores.twoBrokers()
      const [worker, pub] = [await member(one, 'worker', clean), await two.connect('pub')]
      worker.send(unsubscribe)
      await worker.expect('unsuback')
      const joining = hold(one, add, 'reply')
      worker.send(subscribe(GROUP, 1))
      await joining.reached
      // Until its session has the subscription, a persistent member is passed over.
      const during = clean ? ['0', '1'] : []
      pub.send(...during.map((job) => publish(job)))
      await pub.expect('puback', during.length)
      joining.release()
      await worker.expect('suback', 2)
      await sleep(DRAIN_MS)
      pub.send(publish('end'))
      expect(await worker.payloadsUpTo('end')).toEqual([...during, 'end'])
    })
  })

  test('a clean member gets a message for which it was chosen before it left', async () => {
    const stores = await startServices()
    const [one, two] = await stores.twoBrokers()
    const [leaver, pub] = [await member(one, 'leaver', true), await two.connect('pub')]
    const lookUp = hold(two, match, 'reply')
    pub.send(publish('chosen'))
    await lookUp.reached
    leaver.send(unsubscribe)
    await leaver.expect('unsuback')
    await until('it has left', async () => (await members(one)).length === 0)
    await leaver.subscribe('end', 1)
    lookUp.release()
    await pub.expect('puback')
    pub.send(publish('end', 1, { topic: 'end' }))
    expect(await leaver.payloadsUpTo('end')).toEqual(['chosen', 'end'])
  })

  test('a clean member gets the messages for which it was chosen while it joined', async () => {
    const stores = await startServices()
    const [one, two] = await stores.twoBrokers()
    const [joiner, pub] = [await one.connect('joiner', { clean: true }), await two.connect('pub')]
    const joining = hold(one, add, 'reply')
    joiner.send(subscribe(GROUP, 1))
    await joining.reached
    pub.send(publish('0'), publish('1'))
    await pub.expect('puback', 2)
    joining.release()
    await joiner.expect('suback')
    pub.send(publish('end'))
    expect(await joiner.payloadsUpTo('end')).toEqual(['0', '1', 'end'])
    expect(joiner.all('publish').map(({ topic }) => topic)).toEqual(['a/b', 'a/b', 'a/b'])
  })

  test('a connection that has lost its session cannot remove the member', async () => {
    const stores = await startServices()
    const [one, two] = await stores.twoBrokers()
    const stale = await member(one, 'worker', false)
    one.faults.isDeaf = true
    await two.connect('worker')
    stale.send(unsubscribe)
    await stale.closed()
    expect(await members(two)).toEqual(['worker'])
  })
}
