import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { publish } from '../test-client.ts'
import type { StartServices } from './host.ts'

export function emitOrderSuite(startServices: StartServices): void {
  test('a message that waits for an unavailable queue does not delay other clients', async () => {
    const broker = await (await startServices()).broker()
    await (await (await broker.connect('offline')).subscribe('a/b', 1)).disconnect()
    const listener = await (await broker.connect('listener', { clean: true })).subscribe('a/+', 0)
    const [first, second] = await Promise.all(['first', 'second'].map((id) => broker.connect(id, { clean: true })))
    const back = Promise.withResolvers<void>()
    broker.faults.around = (call, run) => (call.write ? back.promise.then(run) : run())
    first!.send(publish('stuck'))
    await sleep(50)
    second!.send(publish('other', 1, { topic: 'a/c' }))
    await sleep(1_000)
    expect(listener.payloads).toEqual(['other'])
    back.resolve()
    expect(await listener.payloadsUpTo('stuck')).toEqual(['other', 'stuck'])
  })
}
