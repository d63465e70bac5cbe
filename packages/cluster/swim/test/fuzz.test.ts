import { expect, test } from '@jest/globals'
import { hostId } from '@base-kv/base'
import { fuzz, seededRandom } from '@base-kv/test-kit'
import { Swim } from '../src/index.ts'
import { Network } from './network.ts'

test('gossip packets crash nothing, and leave the members as they are', async () => {
  const network = new Network({ seed: 1 })
  const [victim, speaker] = network.cluster(4)
  const corpus: Uint8Array[] = []
  speaker!.running = false
  for (let i = 0; i < 40; i++) {
    speaker!.swim.tick(network.nowMs + 60 * i)
    corpus.push(...speaker!.swim.take().packets.map(({ bytes }) => bytes))
  }
  const swim = new Swim({ host: hostId('x'), address: 'x:1', cluster: 'test' }, { random: seededRandom(99) })
  let nowMs = 0
  const take = (bytes: Uint8Array): true | null => {
    const { malformed } = swim.counts
    swim.receive(bytes, (nowMs += 0.01))
    if (bytes.length % 30 === 0) swim.syncRequested(bytes)
    if (bytes.length % 50 === 0) swim.tick(nowMs)
    swim.take()
    return swim.counts.malformed > malformed ? null : true
  }
  const { inputs, refused } = await fuzz({ name: 'gossip packets', corpus, take, share: 20_000 })
  expect(refused).toBeGreaterThan(inputs / 100)
  expect(refused).toBeLessThan(inputs)
  expect(swim.members().length).toBeLessThanOrEqual(4_096 + 2_048 + 1)
  expect(network.seen(victim!)).toHaveLength(4)
})
