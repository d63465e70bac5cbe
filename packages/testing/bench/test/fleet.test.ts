import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, test } from '@jest/globals'
import * as mqtt from 'mqtt-packet'
import { fleetTable, hasServedFleet } from '../src/fleet/fleet-report.ts'
import { takeLongestStallMs, withStallProbe } from '../src/fleet/loop-stalls.ts'
import { skimPackets } from '../src/fleet/packet-skimmer.ts'
import { parseOptions } from '../src/options.ts'

test('the suite takes numbers of devices and queues, and a baseline', () => {
  expect(parseOptions(['--suite', 'fleet', '--sessions', '50', '--queues', '5', '--baseline', '/old'])).toMatchObject({
    sides: ['ours'],
    sessions: 50,
    queues: 5,
    baseline: '/old',
    output: 'bench/fleet.json',
  })
})

test.each([1, 7, 1_000_000])('a device finds the packets in chunks of %i bytes', (chunkBytes) => {
  const stream = Buffer.concat([
    mqtt.generate({ cmd: 'publish', topic: 't', qos: 1, messageId: 258, payload: Buffer.alloc(20_000, 0xff) }),
    mqtt.generate({ cmd: 'pingresp' }),
    mqtt.generate({ cmd: 'suback', messageId: 1, granted: [1] }),
  ])
  const packets = []
  const take = skimPackets(({ firstByte, bodyBytes, bodyStart }) =>
    packets.push([firstByte, bodyBytes, [...bodyStart.subarray(0, 5)]]),
  )
  for (let at = 0; at < stream.length; at += chunkBytes) take(stream.subarray(at, at + chunkBytes))
  expect(packets).toEqual([
    [0x32, 20_005, [0, 1, 0x74, 1, 2]],
    [0xd0, 0, []],
    [0x90, 3, [0, 1, 1]],
  ])
})

test('the probe reports a stall of the process that preloads it', async () => {
  const script = `
    const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200)
    setInterval(() => (block(), console.log('blocked')), 250)`
  const child = spawn(process.execPath, ['-e', script], { env: withStallProbe })
  try {
    for (let blocks = 0; blocks < 3; blocks++) await once(child.stdout, 'data')
    expect(await takeLongestStallMs(child.pid)).toBeGreaterThanOrEqual(200)
  } finally {
    child.kill('SIGKILL')
  }
})

const phase = (changes) => ({
  name: 'Phase',
  seconds: 2,
  reconnects: 0,
  brokerPeakBytes: 900e6,
  nodePeakBytes: 400e6,
  puts: { slowestMs: 12, failed: 0 },
  messages: { slowestMs: 3_000, failed: 2 },
  electionTimeouts: 1,
  brokerStallMs: 45,
  nodeStallMs: 1_200,
  ...changes,
})

test('the table shows memory, stalls and failed calls', () => {
  const [, row] = fleetTable([phase({ devices: 10, served: 4 })])
  expect(row).toEqual([
    'Phase',
    '4 of 10',
    '0',
    '2.0',
    '900 MB',
    '400 MB',
    '45',
    '1,200',
    '12',
    '3,000 (2 failed)',
    '1',
  ])
})

test('the suite fails if a device is not served or a call of a bystander fails', () => {
  const passes = (changes) => hasServedFleet([phase({ devices: 10, served: 10, messages: { failed: 0 }, ...changes })])
  expect([{ served: 10 }, { served: 9 }, { puts: { failed: 1 } }].map(passes)).toEqual([true, false, false])
})
