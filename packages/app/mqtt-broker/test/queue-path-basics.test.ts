/** The usual cases, for `npm test`. The others are in queue-path.test.ts. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { publish } from './servers.ts'
import { numbers, reads, start } from './queued-subscriber.ts'

test('a subscriber that keeps up gets QoS 1 messages without a read, and with two writes a second', async () => {
  const { two, client, source } = await start()
  two.calls.length = 0
  for (const payload of numbers(200)) {
    source.send(publish(payload))
    await sleep(20)
  }
  expect([client.payloads, reads(two)]).toEqual([numbers(200), 0])
  expect(two.calls.filter(({ write }) => write).length).toBeLessThanOrEqual(10)
})

test('a subscriber that returns to another broker reads what it has missed from its queue', async () => {
  const { one, client, source } = await start()
  await client.disconnect()
  source.send(...numbers(50).map((payload) => publish(payload)))
  await source.expect('puback', 50)
  expect(await (await one.connect('c')).payloadsUpTo('49')).toEqual(numbers(50))
  expect(reads(one)).toBeGreaterThan(0)
})
