import { expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base'
import { QueueOverflows } from '../src/metrics/queue-overflows.ts'

test('a node names a client as its broker does, without terminal controls', () => {
  const lines: unknown[] = []
  const overflows = new QueueOverflows({ ...silentLog, warn: (_, fields) => void lines.push(fields) })
  overflows.report('t', 'a\u009b2J\u202e', 3)
  const client = 'a\\u009b2J\\u202e'
  expect(lines).toEqual([{ tenant: 't', client }])
  expect(overflows.metric().readings).toContainEqual({ labels: { client, limit: 'queue' }, value: 3 })
})
