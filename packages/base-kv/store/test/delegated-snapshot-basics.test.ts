/** The usual case, for `npm test`. The others are in delegated-snapshots.test.ts. */
import { expect } from '@jest/globals'
import { converged, put, test } from '@base-kv/sim/stores'
import { start } from './delegating-stores.ts'

test('the least busy follower sends a new voter its data', async () => {
  const { c, copies, nodes, moveTo } = await start({ cpu: { a: 0.9, b: 0.6, c: 0.3 } })
  await moveTo('abd')
  await put(c, 'later', 'value')
  await converged(c, nodes('abd'))
  expect(copies).toEqual(['c>d'])
})
