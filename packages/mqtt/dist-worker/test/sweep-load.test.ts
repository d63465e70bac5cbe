import { expect } from '@jest/globals'
import { Routes } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import { defaultTopicLimits, stateLimits } from '@base-kv/topics'
import { hintsOf } from '../../service-common/test/load-hints.ts'
import { startService } from '../../service-common/test/service-cluster.ts'
import { sweepAll } from '../../service-common/test/sweep.ts'
import { DistCoprocessor, distDefaults } from '../src/index.ts'

test('finding and forgetting old removals is not load', async () => {
  const options = { topics: defaultTopicLimits, ...distDefaults }
  const service = await startService('dist.worker', (deps) => new DistCoprocessor(options, deps))
  const request = { tenant: 't', routes: [{ filter: 'a', receiver: 'r', incarnation: 1 }] }
  await new Routes(service.caller).add(request)
  await new Routes(service.caller).remove(request)
  service.time.nowMs += 2 * stateLimits.rememberedMs
  expect(await hintsOf(service, () => sweepAll(service))).toEqual([])
  expect(await service.keys()).toEqual([])
})
