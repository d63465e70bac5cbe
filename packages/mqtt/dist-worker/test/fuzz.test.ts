import { test } from '@jest/globals'
import { DistCommand, DistQuery, SWEEP } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { defaultTopicLimits, entityKey, pathOf, tenantKey } from '@base-kv/topics'
import { fuzzService } from '../../service-common/test/fuzz-service.ts'
import { DistCoprocessor, distDefaults } from '../src/index.ts'

test('fuzzed route requests are rejected or applied', async () => {
  const tenant = 't'
  const from = tenantKey(tenant)
  const routes: v1.Route.$Properties[] = [
    { filter: 'a/+', receiver: 'r', incarnation: 5, qos: 1, options: Buffer.from('o') },
    { filter: 'a/#', receiver: 'r', incarnation: 6, group: 'g', ordered: true },
    { filter: '#', receiver: 's', incarnation: 7, group: 'g' },
  ]
  const change = (some: readonly v1.Route.$Properties[]) =>
    v1.ChangeRoutesRequest.encode({ tenant, routes: [...some], groupMembersMax: 3, nowMs: 10 }).finish()
  await fuzzService(
    'dist.worker',
    (deps) => new DistCoprocessor({ topics: defaultTopicLimits, ...distDefaults }, deps),
    {
      commands: [
        [DistCommand.add, change(routes)],
        [DistCommand.remove, change(routes.slice(1, 2))],
        [DistCommand.forget, v1.ForgetRoutesRequest.encode({ keys: [entityKey(tenant, pathOf('a/#'))] }).finish()],
      ],
      queries: [
        [DistQuery.match, v1.MatchTopicsRequest.encode({ tenant, topics: ['a/b', 'c'], from, limit: 1 }).finish()],
        [DistQuery.list, v1.ListRoutesRequest.encode({ tenant, filter: 'a/+', from, limit: 1 }).finish()],
        [SWEEP, v1.SweepRequest.encode({ from: Buffer.from('a'), nowMs: 9_000_000 }).finish()],
      ],
    },
  )
})
