/** Checks the searches against the reference definition of matching. */
import { runInThisContext } from 'node:vm'
import { describe, expect, test } from '@jest/globals'
import { compareKeys } from '@base-kv/base'
import * as fc from 'fast-check'
import {
  matchingFilters,
  FilterTree,
  type Found,
  inOrder,
  levelsOf,
  matches,
  pathOf,
  type Search,
  skipScan,
  topicOf,
  TopicsOfFilter,
  TopicTree,
  type PairPages,
} from '../src/index.ts'

fc.configureGlobal({ seed: 1 })

// Few names, so that levels coincide. They include an empty one, a `$` name, and two whose order differs in UTF-16.
const name = fc.constantFrom('', 'a', 'b', 'ab', '!', '$s', 'é', '\u{1f600}', '\uffee')
const topic = fc
  .array(name, { minLength: 1, maxLength: 4 })
  .map((levels) => levels.join('/'))
  .filter((one) => one !== '')
const filter = fc
  .tuple(
    fc.array(fc.oneof({ weight: 2, arbitrary: name }, fc.constant('+')), { minLength: 0, maxLength: 4 }),
    fc.boolean(),
  )
  .map(([levels, isOpen]) => [...levels, ...(isOpen ? ['#'] : [])].join('/'))
  .filter((one) => one !== '')

const takes = (one: string, other: string): boolean => matches(levelsOf(pathOf(one)), levelsOf(pathOf(other)))
const sorted = (texts: readonly string[]): string[] => [...new Set(texts.map(pathOf))].sort()

test('paths sort by the bytes of their levels, and none is a prefix of another', async () => {
  await fc.assert(
    fc.property(topic, topic, (one, other) => {
      const levels = (text: string): Buffer[] => text.split('/').map((level) => Buffer.from(level))
      const [a, b] = [levels(one), levels(other)]
      const at = a.findIndex((level, i) => b[i] === undefined || compareKeys(level, b[i]) !== 0)
      const order = at < 0 ? a.length - b.length : b[at] === undefined ? 1 : compareKeys(a[at]!, b[at])
      expect(Math.sign(order)).toBe(pathOf(one) < pathOf(other) ? -1 : pathOf(one) > pathOf(other) ? 1 : 0)
      expect(topicOf(pathOf(one))).toBe(one)
      if (one !== other) expect(pathOf(one).startsWith(pathOf(other))).toBe(false)
    }),
  )
})

test('a topic tree finds the next matching filter, and the topics that a filter matches', async () => {
  await fc.assert(
    fc.property(
      fc.array(topic, { maxLength: 5 }),
      fc.array(topic, { maxLength: 2 }),
      fc.array(filter),
      (topics, gone, filters) => {
        const tree = new TopicTree<string>()
        for (const one of [...topics, ...gone]) tree.set(pathOf(one), one)
        for (const one of gone) tree.delete(pathOf(one))
        const left = [...new Set(topics)].filter((one) => !gone.includes(one))
        expect(tree.size).toBe(left.length)
        for (const one of filters) {
          const taken = left.filter((each) => takes(one, each))
          expect([...tree.takenBy(pathOf(one))].sort()).toEqual(taken.sort())
          const next = tree.next(pathOf(one))
          if (taken.length > 0) expect(next).toBe(pathOf(one))
          else if (next !== null) expect(next > pathOf(one)).toBe(true)
          // It never skips a matching filter.
          const first = sorted(filters).find(
            (path) => path >= pathOf(one) && left.some((each) => takes(topicOf(path), each)),
          )
          if (first !== undefined) expect(next !== null && next <= first).toBe(true)
        }
      },
    ),
    { numRuns: 500 },
  )
})

test('a filter tree finds the filters that match a topic', async () => {
  await fc.assert(
    fc.property(fc.array(filter), fc.array(filter), fc.array(topic), (filters, gone, topics) => {
      const tree = new FilterTree<string>()
      for (const one of [...filters, ...gone]) tree.add(pathOf(one), one)
      for (const one of gone) tree.delete(pathOf(one), one)
      const left = [...new Set(filters)].filter((one) => !gone.includes(one))
      for (const one of topics) {
        expect([...tree.matching(pathOf(one))].sort()).toEqual(left.filter((each) => takes(each, one)).sort())
      }
    }),
  )
})

describe('a skip scan finds the same as a full scan', () => {
  const PREFIX = Buffer.from('tenant\0')
  const disk = (paths: readonly string[]) => {
    const pairs = sorted(paths).flatMap((path) =>
      ['1', '2'].map(
        (more) => [Buffer.concat([PREFIX, Buffer.from(path + more, 'latin1')]), Buffer.from(more)] as const,
      ),
    )
    const reads = { count: 0 }
    const open = (start: Uint8Array, end: Uint8Array | null): PairPages => {
      const rest = pairs.filter(([key]) => compareKeys(key, start) >= 0 && (end === null || compareKeys(key, end) < 0))
      return {
        next: async ({ pairs, from }) => {
          reads.count++
          while (from && rest[0] && compareKeys(rest[0][0], from) < 0) rest.shift()
          return rest.splice(0, Math.min(pairs, 3))
        },
        [Symbol.asyncDispose]: async () => {},
      }
    }
    return { open, reads }
  }
  const all = async (found: AsyncIterable<readonly Found[]>): Promise<string[]> => {
    const texts: string[] = []
    for await (const some of found) texts.push(...some.map(({ path, text }) => `${topicOf(path)} ${text.at(-1)}`))
    return texts
  }
  const wanted = (paths: readonly string[], isTaken: (one: string) => boolean): string[] =>
    sorted(paths)
      .map(topicOf)
      .filter(isTaken)
      .flatMap((one) => [`${one} 1`, `${one} 2`])

  test('all filters that match a topic, unless there are too many', async () => {
    const all = matchingFilters(pathOf('a/b'), 11)!
    expect(all.map(topicOf).sort()).toEqual(
      ['#', '+/#', '+/+', '+/+/#', '+/b', '+/b/#', 'a/#', 'a/+', 'a/+/#', 'a/b', 'a/b/#'].sort(),
    )
    expect(matchingFilters(pathOf('a/b'), 10)).toBeNull()
    await fc.assert(
      fc.property(topic, fc.array(filter), (one, others) => {
        const candidates = new Set(matchingFilters(pathOf(one), 1_000))
        for (const other of others) expect(candidates.has(pathOf(other))).toBe(takes(other, one))
      }),
    )
  })

  test('filters for some topics', async () => {
    await fc.assert(
      fc.property(
        fc.array(filter, { maxLength: 40 }),
        fc.array(topic, { minLength: 1, maxLength: 3 }),
        async (filters, topics) => {
          const walk = new TopicTree<null>()
          for (const one of topics) walk.set(pathOf(one), null)
          const found = await all(skipScan(disk(filters).open, { prefix: PREFIX, walk }))
          expect(found).toEqual(wanted(filters, (one) => topics.some((each) => takes(one, each))))
        },
      ),
    )
  })

  test('topics for a filter, also when resumed after any of them', async () => {
    await fc.assert(
      fc.property(fc.array(topic, { maxLength: 40 }), filter, fc.nat(), async (topics, one, cut) => {
        const { open } = disk(topics)
        const walk = new TopicsOfFilter(pathOf(one))
        const expected = wanted(topics, (each) => takes(one, each))
        expect(await all(skipScan(open, { prefix: PREFIX, walk }))).toEqual(expected)
        if (expected.length === 0) return
        const at = cut % expected.length
        const from = `${pathOf(expected[at]!.slice(0, -2))}${expected[at]!.at(-1)}\0`
        expect(await all(skipScan(open, { prefix: PREFIX, walk, from }))).toEqual(expected.slice(at + 1))
      }),
    )
  })

  test('what does not match is not read', async () => {
    const topics = Array.from({ length: 3_000 }, (_, i) => `site/${Math.floor(i / 300)}/${i % 300}`)
    const { open, reads } = disk(topics)
    expect(await all(skipScan(open, { prefix: PREFIX, walk: new TopicsOfFilter(pathOf('site/+/7')) }))).toHaveLength(20)
    expect(reads.count).toBeLessThan(60)
  })
})

test('concurrent searches report an early failure in sequence, and all are closed', async () => {
  const found = (topic: string): Found[] => [{ text: pathOf(topic), path: pathOf(topic), value: new Uint8Array(0) }]
  const closed: string[] = []
  const unhandled: unknown[] = []
  const note = (reason: unknown): void => void unhandled.push(reason)
  // Jest's copy of `process` receives no events.
  const realProcess: NodeJS.EventEmitter = runInThisContext('process')
  realProcess.on('unhandledRejection', note)
  const failed = Promise.withResolvers<void>()
  async function* search(name: string, first: Promise<void>): Search {
    try {
      await first
      yield found(`${name}/1`)
      yield found(`${name}/2`)
    } finally {
      closed.push(name)
    }
  }
  const corrupt = (): Promise<void> => {
    setImmediate(() => setImmediate(failed.resolve))
    return Promise.reject(new Error('corrupt'))
  }
  const topics: string[] = []
  const all = async () => {
    for await (const some of inOrder([
      search('a', failed.promise),
      search('b', corrupt()),
      search('c', Promise.resolve()),
    ])) {
      topics.push(...some.map(({ path }) => topicOf(path)))
    }
  }
  await expect(all()).rejects.toThrow('corrupt')
  realProcess.off('unhandledRejection', note)
  expect(topics).toEqual(['a/1', 'a/2'])
  expect(closed.sort()).toEqual(['a', 'b', 'c'])
  expect(unhandled).toEqual([])
})
