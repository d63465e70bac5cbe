import { expect, test } from '@jest/globals'
import { pathOf } from '@base-kv/topics'
import { MatchCache, type RecordRoutes } from '../src/match-cache.ts'
import type { Route } from '../src/route-record.ts'

test('route changes during a read are replayed into the cached topic', async () => {
  const cache = new MatchCache()
  const topic = pathOf('a/b')
  const record = (filter: string, ...receivers: string[]): RecordRoutes => {
    return { text: pathOf(filter), routes: receivers.map((receiver) => ({ filter, receiver })) }
  }
  const receivers = (routes?: readonly Route[] | null) => routes?.map(({ receiver }) => receiver).sort()
  // The read returns the state before the changes.
  async function* read(): AsyncGenerator<RecordRoutes[]> {
    yield [record('#', 'goes', 'stays')]
    cache.changed('t', record('#', 'stays'))
    cache.changed('t', record('a/+', 'comes'))
    cache.changed('t', record('a/b'))
    cache.changed('t', record('c', 'of another topic'))
    yield [record('a/b', 'goes too')]
  }
  expect(receivers(await cache.fill('t', topic, read()))).toEqual(['comes', 'stays'])
  expect(receivers(cache.find('t', topic))).toEqual(['comes', 'stays'])
})
