/** Retained-message matching against a model, during sweeps, splits, merges and leadership transfers. */
import { expect } from '@jest/globals'
import { allPages, Retained } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import { defaultTopicLimits, entityKey, levelsOf, matches, pathOf } from '@base-kv/topics'
import { backgroundWork } from '../../service-common/test/background-work.ts'
import { startService } from '../../service-common/test/service-cluster.ts'
import { RetainCoprocessor } from '../src/index.ts'

test('every filter matches exactly its messages in every round', async () => {
  const service = await startService(
    'retain.store',
    (deps) => new RetainCoprocessor({ topics: defaultTopicLimits }, deps),
    3,
  )
  const retained = new Retained(service.caller)
  const { random } = service.cluster
  const tenants = ['t', 'tt']
  const sites = ['a', 'b', '', '$s', 'c']
  const things = ['on', 'off', 'on/since', 'on/by/whom', '', 'load']
  const topics = sites.flatMap((site) => things.flatMap((thing) => [`${site}/pump/${thing}`, `${site}/${thing}`]))
  const filters = ['+/pump/#', '+/pump/+', '+/+', '+/#', '+/+/#', '+/pump/on', 'a/#', '+/+/since', '+/+/+/+', '$s/+/#']
  const splitKeys = tenants.flatMap((tenant) => topics.map((topic) => entityKey(tenant, pathOf(topic))))
  const background = backgroundWork(service, splitKeys)
  const model = new Map<string, string>()
  for (let round = 0; round < 150; round++) {
    const [tenant, topic, filter] = [random.pick(tenants), random.pick(topics), random.pick(filters)]
    await background.nextRound()
    const text = random.below(2) === 0 ? '' : `${round}`
    await retained.retain({ tenant, messages: [{ topic, packet: Buffer.from(text) }] })
    if (text) model.set(`${tenant} ${topic}`, text)
    else model.delete(`${tenant} ${topic}`)
    const found: string[] = []
    for await (const page of allPages((from) => retained.match({ tenant, filter, from, limit: random.pick([0, 3]) }))) {
      found.push(...page.messages!.map((message) => `${message.topic}=${Buffer.from(message.packet!).toString()}`))
    }
    const wanted = topics
      .filter((each) => model.has(`${tenant} ${each}`) && matches(levelsOf(pathOf(filter)), levelsOf(pathOf(each))))
      .sort((a, b) => (pathOf(a) < pathOf(b) ? -1 : 1))
    expect(found).toEqual(wanted.map((each) => `${each}=${model.get(`${tenant} ${each}`)}`))
  }
  await background.finish()
  expect(Math.min(...Object.values(background.count))).toBeGreaterThan(0)
})
