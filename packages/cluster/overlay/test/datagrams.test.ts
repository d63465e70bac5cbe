import { networkInterfaces } from 'node:os'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { HostNames } from '../src/host-names.ts'
import { openDatagrams } from '../src/index.ts'
import { freePort } from './nodes.ts'

const hasIPv6 = Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === '::1'))
if (!hasIPv6) console.warn('skipping the mixed IPv4 and IPv6 tests: this machine has no ::1')
const withIPv6 = hasIPv6 ? test : test.skip

withIPv6.each([
  { from: '127.0.0.1', bind: '[::1]', advertise: '[::1]' },
  { from: '[::1]', bind: '127.0.0.1', advertise: '127.0.0.1' },
  { from: '[::]', bind: '[::]', advertise: '127.0.0.1' },
  { from: '[::1]', bind: '127.0.0.1', advertise: 'localhost' },
])('a node on $from reaches one that binds $bind and advertises $advertise', async ({ from, bind, advertise }) => {
  const names = new HostNames(() => 0)
  const port = await freePort()
  const received: number[] = []
  const receiver = await openDatagrams(`${bind}:${port}`, { names, onDatagram: (bytes) => received.push(...bytes) })
  const sender = await openDatagrams(`${from}:0`, { names, onDatagram() {} })
  try {
    const first = await until(() => {
      sender.send(`${advertise}:${port}`, Uint8Array.of(7))
      return received[0]
    })
    expect(first).toBe(7)
  } finally {
    await Promise.all([sender.close(), receiver.close()])
  }
})
