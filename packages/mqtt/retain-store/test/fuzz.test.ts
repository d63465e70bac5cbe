import { test } from '@jest/globals'
import { RetainCommand, RetainQuery, SWEEP } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { defaultTopicLimits, entityKey, pathOf, tenantKey } from '@base-kv/topics'
import { fuzzService } from '../../service-common/test/fuzz-service.ts'
import { RetainCoprocessor } from '../src/index.ts'

test('fuzzed retained-message requests are rejected or applied', async () => {
  const tenant = 't'
  const from = tenantKey(tenant)
  const messages = ['a/b', 'a/c', '$s/d'].map((topic) => ({ topic, packet: Buffer.from('packet'), expiresMs: 50 }))
  await fuzzService('retain.store', (deps) => new RetainCoprocessor({ topics: defaultTopicLimits }, deps), {
    commands: [
      [
        RetainCommand.replace,
        v1.ReplaceRetainedRequest.encode({
          tenant,
          message: messages[0]!,
          ticket: { writer: 'w', number: 1 },
        }).finish(),
      ],
      [RetainCommand.retain, v1.RetainRequest.encode({ tenant, messages, nowMs: 40 }).finish()],
      [
        RetainCommand.expire,
        v1.ExpireRetainedRequest.encode({ keys: [entityKey(tenant, pathOf('a/b'))], nowMs: 40 }).finish(),
      ],
    ],
    queries: [
      [RetainQuery.match, v1.MatchRetainedRequest.encode({ tenant, filter: '+/#', from, nowMs: 1, limit: 2 }).finish()],
      [SWEEP, v1.SweepRequest.encode({ from: Buffer.from('a'), nowMs: 60 }).finish()],
    ],
  })
})
