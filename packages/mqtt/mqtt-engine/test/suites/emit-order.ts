import { expect } from '@jest/globals'
import { withResolvers } from '@base-kv/base'
import { sleep, test } from '@base-kv/sim/stores'
import { publish } from '../test-client.ts'
import type { StartServices } from './host.ts'

export function emitOrderSuite(startServices: StartServices): void {
  test.each([
    ['does not delay other clients', false, ['other', 'stuck']],
    ['keeps its place while a broker of release 91a567a runs', true, ['stuck', 'other']],
  ])('a message that waits for an unavailable queue %s', async (_, hasOldBroker, order) => {
    const broker = await (await startServices()).broker({ heartbeatMs: 2_000 })
    await (await (await broker.connect('offline')).subscribe('a/b', 1)).disconnect()
    const listener = await (await broker.connect('listener', { clean: true })).subscribe('a/+', 0)
    const [first, second] = await Promise.all(['first', 'second'].map((id) => broker.connect(id, { clean: true })))
    await sleep(3_000)
    if (hasOldBroker) {
      const heartbeat = { topic: '$SYS/old/heartbeat', brokerId: 'old', payload: Buffer.from('old') }
      broker.mq.emit(heartbeat, () => {})
    }
    const back = withResolvers()
    broker.faults.around = (call, run) => (call.write ? back.promise.then(run) : run())
    first!.send(publish('stuck'))
    await sleep(50)
    second!.send(publish('other', 1, { topic: 'a/c' }))
    await sleep(1_000)
    expect(listener.payloads).toEqual(hasOldBroker ? [] : ['other'])
    back.resolve()
    await Promise.all(order.map((payload) => listener.payloadsUpTo(payload)))
    expect(listener.payloads).toEqual(order)
  })
}
