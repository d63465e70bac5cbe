/** A search on a saturated node replies before its caller gives up. */
import { expect } from '@jest/globals'
import { allPages, Retained } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import { defaultTopicLimits } from '@base-kv/topics'
import { startSlowService } from '../../service-common/test/slow-scans.ts'
import { RetainCoprocessor } from '../src/index.ts'

const tenant = 'fleet'
const packet = Buffer.from('p')
const makeCoprocessor = (clock) => new RetainCoprocessor({ topics: defaultTopicLimits }, { clock })

/** Only every 97th device has an alarm. */
async function storeDevices(retained, count) {
  const devices = Array.from({ length: count }, (_, at) => `dev/${10_000 + at}`)
  const alarms = devices.filter((_, at) => at % 97 === 96).map((device) => `${device}/alarm`)
  const topics = [...devices.flatMap((device) => ['a', 'b', 'c'].map((name) => `${device}/${name}`)), ...alarms]
  while (topics.length > 0)
    await retained.retain({ tenant, messages: topics.splice(0, 1_000).map((topic) => ({ topic, packet })) })
  return alarms
}

async function topicsOf(retained, filter) {
  const pages = await Array.fromAsync(allPages((from) => retained.match({ tenant, filter, from })))
  return pages.flatMap(({ messages }) => messages.map(({ topic }) => topic))
}

test.each([
  { how: 'by point reads', filter: 'dev/+/alarm', devices: 5_000 },
  { how: 'by parallel scans', filter: 'dev/+/alarm/#', devices: 1_000 },
  { how: 'by one scan', filter: 'dev/+/alarm', devices: 10_001 },
])('a slow search $how comes in pages of about a second, and misses nothing', async ({ filter, devices }) => {
  const { service, seen } = await startSlowService('retain.store', makeCoprocessor, 50)
  const retained = new Retained(service.caller)
  const alarms = await storeDevices(retained, devices)
  // The first search also waits for the names of the level.
  expect(await topicsOf(retained, filter)).toEqual(alarms)
  seen.tookMs.length = 0
  expect(await topicsOf(retained, filter)).toEqual(alarms)
  expect(Math.max(...seen.tookMs)).toBeLessThan(2_000)
  expect(seen.tookMs.length).toBeGreaterThan(1)
  seen.tookMs.length = 0
  expect(await topicsOf(retained, filter.replace('alarm', 'absent'))).toEqual([])
  expect(Math.max(...seen.tookMs)).toBeLessThan(2_000)
  expect(seen.openViews).toBe(0)
})

// A broker would take the empty page after a cursor for the removal of the message.
test.each([
  { readMs: 1_000, bytes: 1 },
  { readMs: 0, bytes: 1024 * 1024 },
])('one topic is one page, also with reads of $readMs ms and $bytes bytes', async ({ readMs, bytes }) => {
  const { service } = await startSlowService('retain.store', makeCoprocessor, readMs)
  const retained = new Retained(service.caller)
  await retained.retain({ tenant, messages: [{ topic: 'door/1', packet: Buffer.alloc(bytes) }] })
  const pages = await Array.fromAsync(allPages((from) => retained.match({ tenant, filter: 'door/1', from })))
  expect(pages.map(({ messages }) => messages.length)).toEqual([1])
})

test('a page reads from one view, because each view seals the write buffer', async () => {
  const { service, seen } = await startSlowService('retain.store', makeCoprocessor, 0)
  const retained = new Retained(service.caller)
  await storeDevices(retained, 1_000)
  await topicsOf(retained, 'dev/+/alarm')
  const before = seen.views
  await topicsOf(retained, 'dev/+/alarm/#')
  expect(seen.views - before).toBe(1)
})

test('searches that wait for the names of a level keep no read view open', async () => {
  let openViewsMax = 0
  let reads = 0
  const { service, seen } = await startSlowService('retain.store', makeCoprocessor, 0, () => {
    // Collecting the names takes more reads than these.
    if (++reads <= 50) openViewsMax = Math.max(openViewsMax, seen.openViews)
  })
  const retained = new Retained(service.caller)
  const alarms = await storeDevices(retained, 200)
  const found = await Promise.all(Array.from({ length: 5 }, () => topicsOf(retained, 'dev/+/alarm')))
  expect(found).toEqual(Array(5).fill(alarms))
  expect(openViewsMax).toBe(1)
})
