import { afterEach, expect, jest, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'

let currentIp = '127.0.0.2'
jest.unstable_mockModule('node:dns/promises', () => ({ lookup: async () => [{ address: currentIp, family: 4 }] }))
const { openDatagrams } = await import('../src/index.ts')
const { freePort, startNode, stopAll } = await import('./nodes.ts')

afterEach(stopAll)

test('gossip follows a member that joins under a known name with a new IP address', async () => {
  const port = await freePort()
  const address = `localhost:${port}`
  let targets = (): string[] => []
  const first = await startNode({
    // The clock is stopped, so no cached name expires.
    clock: { monotonicMs: () => 0, wallMs: () => Date.now() },
    openDatagrams(bind, deps) {
      targets = () => deps.names.now(address).map(({ ip }) => ip)
      return openDatagrams(bind, deps)
    },
  })
  await until('the old address is cached', () => targets().includes('127.0.0.2'))

  currentIp = '127.0.0.1'
  expect(targets()).toEqual(['127.0.0.2'])
  await startNode({ bind: `127.0.0.1:${port}`, address, seeds: [first.address] })
  await until('datagrams go to the new address', () => targets().includes('127.0.0.1'))
})
