/** Clients that publish at about the same time share Raft entries. All times are simulated. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from '@jest/globals'
import { InboxCommand } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import { publish } from '../test-client.ts'
import type { StartServices } from './host.ts'

export function batchGateSuite(startServices: StartServices): void {
  test('publishers that each wait for their acknowledgement store their messages together', async () => {
    const one = await (await startServices()).broker()
    const sub = await (await one.connect('sub')).subscribe('a/b', 1)
    const pubs = await Promise.all(Array.from({ length: 40 }, (_, at) => one.connect(`pub${at}`)))
    const insertTimes = new Set<number>()
    one.faults.around = (call, run) => {
      if (call.kind === InboxCommand.insert) insertTimes.add(performance.now())
      return sleep(10).then(run)
    }
    const publishAll = async (pub: (typeof pubs)[number], at: number) => {
      await sleep(at)
      for (let count = 1; count <= 10; count++) {
        pub.send(publish(`${at} ${count}`))
        await pub.expect('puback', count)
      }
    }
    await Promise.all(pubs.map(publishAll))
    expect(await sub.expect('publish', 400)).toHaveLength(400)
    expect(insertTimes.size).toBeLessThan(80)
  })
}
