/** Route matching against a model, during sweeps, splits, merges and leadership transfers. */
import { expect } from '@jest/globals'
import { allPages, Routes } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import { defaultTopicLimits, entityKey, levelsOf, matches, pathOf } from '@base-kv/topics'
import { backgroundWork } from '../../service-common/test/background-work.ts'
import { startService } from '../../service-common/test/service-cluster.ts'
import { DistCoprocessor, distDefaults } from '../src/index.ts'

const takes = (filter: string, topic: string): boolean => matches(levelsOf(pathOf(filter)), levelsOf(pathOf(topic)))

test('every topic matches exactly its routes in every round', async () => {
  const service = await startService(
    'dist.worker',
    (deps) => new DistCoprocessor({ topics: defaultTopicLimits, ...distDefaults }, deps),
    3,
  )
  const routes = new Routes(service.caller)
  const { random } = service.cluster
  const tenants = ['t', 'tt']
  const levels = ['a', 'b', '', '$s']
  // Some topics have too many candidate filters for point reads.
  const topicOf = (): string => Array.from({ length: random.pick([2, 4, 9]) }, () => random.pick(levels)).join('/')
  const filterOf = (topic: string): string => {
    const parts = topic.split('/').map((level) => (random.below(3) === 0 ? '+' : level))
    return (random.below(3) === 0 ? [...parts.slice(0, random.below(parts.length)), '#'] : parts).join('/')
  }
  const topics = Array.from({ length: 30 }, topicOf)
  const splitKeys = tenants.flatMap((tenant) => topics.map((topic) => entityKey(tenant, pathOf(topic))))
  const background = backgroundWork(service, splitKeys)
  const model = new Map<string, { tenant: string; filter: string; receiver: string }>()
  for (let incarnation = 1; incarnation <= 150; incarnation++) {
    const [tenant, topic] = [random.pick(tenants), random.pick(topics)]
    await background.nextRound()
    const isRemoval = random.below(3) === 0
    const known = [...new Set([...model.values()].map(({ filter }) => filter))].filter((filter) => takes(filter, topic))
    const filter = isRemoval && known.length > 0 ? random.pick(known) : filterOf(topic)
    // Sometimes more receivers than fit in a filter's record.
    const changes = Array.from({ length: random.pick([1, 1, 20]) }, (_, i) => ({
      filter,
      receiver: `r${i}`,
      incarnation,
    }))
    await routes[isRemoval ? 'remove' : 'add']({ tenant, routes: changes })
    for (const { receiver } of changes) {
      const name = `${tenant} ${filter} ${receiver}`
      if (isRemoval) model.delete(name)
      else model.set(name, { tenant, filter, receiver })
    }
    const found: string[] = []
    for await (const page of allPages((from) =>
      routes.match({ tenant, topics: [topic], from, limit: random.pick([0, 3]) }),
    )) {
      found.push(...page.routes!.map(({ route }) => `${tenant} ${route!.filter} ${route!.receiver}`))
    }
    const wanted = [...model].flatMap(([name, route]) =>
      route.tenant === tenant && takes(route.filter, topic) ? [name] : [],
    )
    expect(found.sort()).toEqual(wanted.sort())
  }
  await background.finish()
  expect(Math.min(...Object.values(background.count))).toBeGreaterThan(0)
})
