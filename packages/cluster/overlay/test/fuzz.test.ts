import { expect, test } from '@jest/globals'
import { hostId, rangeId, silentLog, storeId } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { CallContext } from '@base-kv/rpc'
import { fuzz, seededRandom } from '@base-kv/test-kit'
import { decodeResponse, decodeRequest, encodeResponse, encodeRequest } from '../src/bootstrap-wire.ts'
import { FOUND_PATH } from '../src/gossip-service.ts'
import { Overlay } from '../src/index.ts'
import { Cipher } from '../src/cipher.ts'

const [host, store] = [hostId('h1'), storeId('00000000-0000-4000-8000-000000000001')]
const first = { range: rangeId(7n, 0n), voters: [store] }
const ballot = { round: 3, host }
const service = 'kv.store'

test.each([
  [
    'bootstrap questions',
    [
      encodeRequest({ host, service, question: { kind: 'ask' } }),
      encodeRequest({ host, service, question: { kind: 'accept', ballot, first } }),
    ],
    decodeRequest,
  ],
  [
    'bootstrap answers',
    [
      encodeResponse({
        host,
        store,
        expect: 3,
        seeds: [host, null],
        epoch: null,
        promised: ballot,
        accepted: { ballot, first },
        decided: first,
      }),
    ],
    decodeResponse,
  ],
])('%s', async (name, corpus, take) => {
  const { inputs, refused } = await fuzz({ name, corpus, take })
  expect(refused).toBeGreaterThan(inputs / 100)
  expect(refused).toBeLessThan(inputs)
})

test('a modified encrypted packet is never decrypted', async () => {
  const cipher = new Cipher('secret')
  const encrypted = cipher.encrypt(Buffer.from('a packet'))
  const { inputs, refused } = await fuzz({
    name: 'sealed packets',
    corpus: [encrypted],
    take: (bytes) => (Buffer.compare(bytes, encrypted) === 0 ? null : cipher.decrypt(bytes)),
  })
  expect(refused).toBe(inputs)
})

test('bootstrap requests', async () => {
  let nowMs = 0
  const file = { path: 'founding.json', read: async () => undefined, write: async () => {}, putAside: async () => {} }
  const hosted = { name: service, store, epoch: () => null, begin: () => {} }
  const overlay = new Overlay(
    {
      host,
      cluster: 'test',
      address: '127.0.0.1:1',
      seeds: [],
      secret: null,
      bootstrap: { expect: 3, formerPeersWaitMs: 0, file, services: [hosted] },
    },
    {
      clock: { monotonicMs: () => (nowMs += 0.01), wallMs: () => nowMs },
      timers: { after: () => () => {} },
      random: seededRandom(1),
      log: silentLog,
      describe: () => [],
      openDatagrams: async () => ({ send() {}, async close() {} }),
    },
  )
  await overlay.start('127.0.0.1:1')
  const questions = [
    { kind: 'ask' },
    { kind: 'prepare', ballot },
    { kind: 'accept', ballot, first },
    { kind: 'decided', first },
  ] as const
  const { inputs, refused } = await fuzz({
    name: 'bootstrap requests',
    corpus: questions.map((question) => encodeRequest({ host, service, question })),
    // A broken invariant is never answered.
    take: (question) =>
      new Promise((resolve) => {
        const request = Buffer.from(v1.GossipFoundRequest.encode({ question }).finish())
        const answer = overlay.service.unary?.[FOUND_PATH]
        answer?.(request, {} as CallContext, (error, reply) => {
          const { answer: said } = v1.GossipFoundReply.decode(reply ?? new Uint8Array())
          resolve(error ?? (said.length > 0 ? said : null))
        })
      }),
  })
  expect(refused).toBeGreaterThan(inputs / 100)
  expect(refused).toBeLessThan(inputs)
  await overlay.close()
})
