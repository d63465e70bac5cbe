import { expect } from '@jest/globals'
import { Retained } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import { defaultTopicLimits as topics } from '@base-kv/topics'
import { startService } from '../../service-common/test/service-cluster.ts'
import { sweepAll } from '../../service-common/test/sweep.ts'
import { RetainCoprocessor } from '../src/index.ts'

const tenant = 't'

async function start() {
  const service = await startService('retain.store', (deps) => new RetainCoprocessor({ topics }, deps))
  const retained = new Retained(service.caller)
  let number = 0
  const replace = (text: string, topic = 'a/b', writer = 'w') =>
    retained.replace({ tenant, message: { topic, packet: Buffer.from(text) }, ticket: { writer, number: ++number } })
  const found = async () => (await retained.match({ tenant, filter: '+/+' })).messages
  return { service, replace, found }
}

test('versions rise through removals and a clock that goes back, and name the recent previous write', async () => {
  const { service, replace, found } = await start()
  const replies = [await replace('1'), await replace('')]
  expect(await found()).toEqual([])
  service.time.nowMs -= 60_000
  replies.push(await replace('3'))
  service.time.nowMs += 66_000
  replies.push(await replace('4'))
  expect(replies.map(({ previous }) => previous?.number)).toEqual([undefined, 1, 2, undefined])
  expect(replies.every(({ version }, at) => version > (replies[at - 1]?.version ?? 0))).toBe(true)
  expect(await found()).toMatchObject([{ topic: 'a/b', version: replies[3]!.version }])
})

test('the sweeper removes a tombstone after two minutes', async () => {
  const { service, replace } = await start()
  await replace('')
  service.time.nowMs += 119_000
  await sweepAll(service)
  expect(await service.keys()).toHaveLength(1)
  service.time.nowMs += 1_000
  await sweepAll(service)
  expect(await service.keys()).toEqual([])
})

test('a bad topic and a long writer are refused', async () => {
  const { replace } = await start()
  await expect(replace('x', 'a/#')).rejects.toMatchObject({ code: 'BadRequest' })
  await expect(replace('x', 'a', 'w'.repeat(65))).rejects.toMatchObject({ code: 'BadRequest' })
})
