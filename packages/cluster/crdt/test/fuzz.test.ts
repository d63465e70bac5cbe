import { expect, test } from '@jest/globals'
import { fuzz } from '@base-kv/test-kit'
import { Cluster } from './cluster.ts'

test('messages between replicated maps crash nothing and stay bounded', async () => {
  const cluster = new Cluster({ count: 3, seed: 8 })
  const [a, b] = cluster.replicas
  for (let i = 0; i < 5; i++) b!.replicator.write(`k${i}`, new Uint8Array(20))
  b!.replicator.writeRegister('r', Buffer.from('v'))
  const corpus: Uint8Array[] = []
  for (let i = 0; i < 30; i++) {
    b!.replicator.tick(i * 1_000)
    corpus.push(...b!.replicator.take().messages.map((message) => message.bytes))
  }
  const { replicator } = a!
  const take = (bytes: Uint8Array): true | null => {
    const { malformed } = replicator.counts
    replicator.receive(b!.host, bytes)
    replicator.take()
    return replicator.counts.malformed > malformed ? null : true
  }
  const { inputs, refused } = await fuzz({ name: 'messages of replicated maps', corpus, take, share: 20_000 })
  expect(refused).toBeGreaterThan(inputs / 100)
  expect(refused).toBeLessThan(inputs)
  expect(replicator.maps.size).toBeLessThanOrEqual(4_096)
})
