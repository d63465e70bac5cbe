import { describe, expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { until } from '@base-kv/test-kit'
import { memoryNetwork, openPeerLink, peerService } from '../src/index.ts'
import { helloPath } from '../src/peer-wire.ts'
import { peerContract } from './peer-contract.ts'
import { log } from './support.ts'

describe('peers in memory', () => {
  peerContract(async () => {
    const network = memoryNetwork()
    return {
      serve: async (handlers, timing) => {
        const server = network.serve('b', [peerService(handlers, { log, timing })])
        return { close: async () => server.close() }
      },
      link: (options) => network.openPeerLink('a', { ...options, address: 'b' }),
      cut() {
        network.cut('a', 'b')
        network.cut('b', 'a')
      },
      heal() {
        network.heal('a', 'b')
        network.heal('b', 'a')
      },
      close: async () => {},
    }
  })
})

test('two links of one caller, through two addresses of a node, each get a control stream', async () => {
  const network = memoryNetwork()
  const events: string[] = []
  const service = peerService(
    {
      hello: () => ({ hostId: 'host-b' }),
      onStream: () => () => {},
      onPacked: () => void events.push('frame'),
      async *snapshot() {},
    },
    { log },
  )
  const server = network.serve('b', [service])
  const links = ['b', 'alias'].map((address) =>
    openPeerLink(
      {
        address,
        log,
        hello: () => ({ hostId: 'host-a' }),
        onUp: () => events.push('up'),
        onDown: () => events.push('down'),
        onRefused() {},
      },
      () => network.openChannel('a', 'b'),
    ),
  )
  try {
    await until(() => events.length >= 2)
    // The network delivers in order, so the control streams are set up after these round trips.
    for (let round = 0; round < 10; round++) await network.openChannel('a', 'b').unary(helloPath, new Uint8Array(0))
    for (const link of links) link.sendFrame(v1.RaftFrame.encode({ packed: Buffer.of(1) }).finish(), true)
    await until(() => events.length >= 4)
    expect(events).toEqual(['up', 'up', 'frame', 'frame'])
  } finally {
    for (const link of links) link.close()
    server.close()
  }
})
