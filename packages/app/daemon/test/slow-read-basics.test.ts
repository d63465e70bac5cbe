/** Reads and writes on a slow disk, for `npm test`. The other requests are in slow-reads.test.ts. */
import { expect } from '@jest/globals'
import { decodeText } from '@base-kv/client/internal'
import { test } from '@base-kv/sim/nodes'
import { COUNT, keys, onColdData, startFilled, times } from './cold-data.ts'

test('increments, which see the earlier ones that were read ahead with them', async () => {
  const { c, client } = await startFilled()
  await onColdData(c, () => Promise.all([...keys, ...keys.slice(-40)].map((key) => client.increment(key))))
  const values = await Promise.all(keys.map(async (key) => decodeText(await client.get(key))))
  expect(values).toEqual(times((at) => (at < COUNT - 40 ? '2' : '3')))
})
