import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { startServices } from './servers.ts'

test('a takeover publishes a delayed will once if the session ends with its connection', async () => {
  const [previous, next] = await (await startServices()).twoBrokers()
  const watcher = await (await next.connect('watcher', { clean: true })).subscribe('will', 0)
  const will = { topic: 'will', payload: 'gone', properties: { willDelayInterval: 10 } }
  await previous.connect('c', { protocolVersion: 5, will })
  // The previous broker publishes the will at once, but is slow to remove it.
  previous.faults.around = (call, run) => sleep(call.write ? 500 : 0).then(run)
  next.faults.around = (call, run) => sleep(call.write ? 100 : 0).then(run)
  await next.connect('c', { protocolVersion: 5 })
  await sleep(15_000)
  expect(watcher.payloads).toEqual(['gone'])
})
