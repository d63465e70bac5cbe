import { expect } from '@jest/globals'
import { test } from '@base-kv/sim/stores'
import { send } from '../../../mqtt/mqtt-engine/test/exchanges.ts'
import { interruptionsSuite } from '../../../mqtt/mqtt-engine/test/suites/interruptions.ts'
import { publish, startHost, startServices } from './brokers.ts'

interruptionsSuite(startHost)

test('a client has 20 messages in flight, unless inFlightMax says otherwise', async () => {
  const { broker } = await startServices()
  const [usual, strict] = [await broker(), await broker({ inFlightMax: 3 })]
  const clients = [await usual.connect('a', {}, ['publish']), await strict.connect('b', {}, ['publish'])]
  for (const client of clients) await client.subscribe('a/b', 2)
  await send(await usual.connect('p'), ...Array.from({ length: 30 }, () => publish('m', 2)))
  expect(clients.map(({ payloads }) => payloads.length)).toEqual([20, 3])
  await expect(broker({ inFlightMax: 0 })).rejects.toMatchObject({ code: 'BadConfig' })
})
