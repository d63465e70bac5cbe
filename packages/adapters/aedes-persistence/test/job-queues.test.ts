/** The broker's job-queues.test.ts covers the choice of members, which both hosts share. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { publish, startServices } from './brokers.ts'

test('an offline member gets no job while a connected one has room', async () => {
  const { broker } = await startServices()
  const [one, two] = [await broker({ queueMax: 50 }), await broker({ queueMax: 50 })]
  await (await (await one.connect('offline')).subscribe('$share/g/a/b', 1)).disconnect()
  const worker = await (await one.connect('worker')).subscribe('$share/g/a/b', 1)
  const publisher = await two.connect('publisher')
  const jobs = Array.from({ length: 200 }, (_, at) => `${at}`)
  for (let at = 0; at < jobs.length; at += 20) {
    await sleep(200)
    publisher.send(...jobs.slice(at, at + 20).map((job) => publish(job)))
  }
  expect(await worker.payloadsUpTo('199')).toEqual(jobs)
})
