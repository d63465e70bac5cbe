import { expect, test } from '@jest/globals'
import { hostId, rangeId, silentLog, storeId } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { CallContext } from '@base-kv/rpc'
import { decodeResponse, encodeRequest } from '../src/bootstrap-wire.ts'
import { FOUND_PATH } from '../src/gossip-service.ts'
import { type DurableFile, Overlay } from '../src/index.ts'

test('a listening node answers no bootstrap request before it has loaded its acceptor state', async () => {
  const host = hostId('h2')
  const decided = { range: rangeId(7n, 0n), voters: [storeId('00000000-0000-4000-8000-000000000001')] }
  const before = { version: 1, services: { 'kv.store': { promised: null, accepted: null, decided } } }
  const written: string[] = []
  const file: DurableFile = {
    path: 'founding.json',
    read: async () => written.at(-1) ?? JSON.stringify(before),
    write: async (text) => void written.push(text),
    putAside: async () => {},
  }
  const overlay = new Overlay(
    {
      host,
      cluster: 'test',
      address: '127.0.0.1:1',
      seeds: [],
      secret: null,
      bootstrap: { expect: 3, formerPeersWaitMs: 0, file, services: [] },
    },
    {
      clock: { monotonicMs: () => 0, wallMs: () => 0 },
      timers: { after: () => () => {} },
      random: { below: () => 0 },
      log: silentLog,
      describe: () => [],
      openDatagrams: async () => ({ send() {}, async close() {} }),
    },
  )
  const ballot = { round: 1, host: hostId('h1') }
  const question = encodeRequest({ host, service: 'kv.store', question: { kind: 'prepare', ballot } })
  const request = Buffer.from(v1.GossipFoundRequest.encode({ question }).finish())
  const answered = new Promise<Uint8Array>((resolve) =>
    overlay.service.unary?.[FOUND_PATH]?.(request, {} as CallContext, (_error, reply) => resolve(reply as Uint8Array)),
  )
  await new Promise((resolve) => setImmediate(resolve))
  await overlay.start('127.0.0.1:1')
  expect(decodeResponse(v1.GossipFoundReply.decode(await answered).answer)).toMatchObject({ promised: null, decided })
  expect(written).toEqual([])
  await overlay.close()
})
