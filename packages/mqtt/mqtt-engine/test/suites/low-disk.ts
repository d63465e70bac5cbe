import { expect } from '@jest/globals'
import { test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { publish, subscribe } from '../test-client.ts'
import type { StartServices } from './host.ts'

export function lowDiskSuite(startServices: StartServices): void {
  test('with a low disk, a session resumes and drains its queue, but no new one begins', async () => {
    const stores = await startServices()
    const one = await stores.broker()
    await (await (await one.connect('sub')).subscribe('a/b', 1)).disconnect()
    const pub = await one.connect('pub')
    pub.send(publish('1'), publish('2'))
    await pub.expect('puback', 2)
    for (const { node } of [stores.dist, stores.inbox]) node.disk.fill('low')
    await until(
      'new sessions are refused',
      async () => (await one.connect(`${performance.now()}`)).all('connack')[0]!.returnCode === 3,
    )
    expect((await one.connect('new', { clean: true })).all('connack')).toMatchObject([{ returnCode: 3 }])

    const sub = await one.connect('sub')
    expect(sub.all('connack')).toMatchObject([{ returnCode: 0, sessionPresent: true }])
    await sub.subscribe('a/b', 1)
    expect(await sub.payloadsUpTo('2')).toEqual(['1', '2'])
    await sub.disconnect()
    const again = await one.connect('sub')
    again.send(subscribe('a/c', 1))
    await again.closed()
    expect([again.payloads, again.all('suback')]).toEqual([[], []])

    // Refusing this would discard the session for nothing.
    expect((await one.connect('sub', { clean: true })).all('connack')).toMatchObject([{ returnCode: 0 }])
  })
}
