/** The requests that follow a claim in doubt. The simulator's lock scenarios cover the outcomes. */
import { v1 } from '@base-kv/protocol'
import { expect, test } from '@jest/globals'
import { answer, type Fate, type SeenOp } from './fake-cluster.ts'
import { errorFrom, open, startCluster } from './opened.ts'

test.each([
  ['has forgotten it', { kind: 'correct', code: v1.ReplyCode.OUTCOME_UNKNOWN, position: 500 }],
  ['refuses its retry permanently', { kind: 'refuse', code: v1.ReplyCode.PERMISSION_DENIED }],
] satisfies [string, Fate][])('a claim is not resolved further if the range %s', async (_, fate) => {
  const writes: SeenOp[] = []
  const cluster = await startCluster(1, (made) => {
    made.fate = (op) => (op.kind === 'get' ? answer : writes.push(op) === 1 ? { kind: 'sayUnknown' } : fate)
  })
  const client = open({ endpoints: cluster.endpoints, timeoutMs: 30_000 })
  expect(await errorFrom(client.tryLock('lock'))).toMatchObject({ code: 'OutcomeUnknown' })
  // A further request would be ahead of this one in the pipeline.
  await client.get('lock')
  expect(writes.map(({ sequence, retry }) => [sequence, retry])).toEqual([
    [1, false],
    [1, true],
  ])
})
