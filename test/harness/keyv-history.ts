/** Random calls of cache-manager and Keyv, for keyv-comparison.mjs. */
import { seededRandom } from '@base-kv/test-kit'

interface Step {
  readonly call: string
  readonly args: readonly unknown[]
  readonly isAwaited: boolean
}

const KEYS = ['a', 'user:1', '/api/items?page=2&q=%20*', 'größe 😀', '']
const VALUES = ['text', '', ':0', 0, false, null, { list: [1, { deep: '€' }] }]
/** cache-manager deletes the key for 0 and ''. None of the others ends during the test. */
const TTLS = [null, 0, 3_600_000, '3600000', '']

export function keyvHistory(seed: number, length: number): Step[] {
  const random = seededRandom(seed)
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)]!
  const keys = (): string[] => Array.from({ length: random.below(4) }, () => pick(KEYS))
  return Array.from({ length }, (_, at): Step => {
    const value = random.below(2) === 0 ? at : pick(VALUES)
    // Each of these takes several requests to Redis, between which later calls could take effect.
    if (random.below(10) === 0) {
      const [call, ...args] = pick([['clear'], ['iterate'], ['wrap', pick(KEYS), value, pick(TTLS)]])
      return { call: call as string, args, isAwaited: true }
    }
    const [call, ...args] = pick([
      ...['get', 'get', 'has', 'del', 'delete'].map((name) => [name, pick(KEYS)]),
      ['set', pick(KEYS), value, pick(TTLS)],
      ['set', pick(KEYS), value],
      ['mget', keys()],
      ['mdel', keys()],
      ['mset', keys().map((key, index) => ({ key, value: [value, index], ttl: pick(TTLS) }))],
    ])
    // mset deletes such keys only after it has stored the others, so the order of later calls would depend on timing.
    const hasTwoSteps = call === 'mset' && (args[0] as { ttl: unknown }[]).some(({ ttl }) => ttl === 0 || ttl === '')
    return { call: call as string, args, isAwaited: random.below(5) === 0 || hasTwoSteps }
  })
}
