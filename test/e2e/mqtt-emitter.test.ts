/** Live messages through a cluster: the suite that all emitters for aedes share, and what happens when nodes go. */
import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { ClusterEmitter, type ClusterEmitterOptions } from '@base-kv/mqemitter'
// @ts-expect-error it has no types
import abstractEmitter from 'mqemitter/abstractTest.js'
import { until } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'
import { NodeTestContext } from '../harness/node-test-context.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ failover: true })
})
afterAll(() => cluster[Symbol.asyncDispose]())

abstractEmitter({
  test: (name: string, check: (t: NodeTestContext) => Promise<void>) => test(name, () => NodeTestContext.run(check)),
  builder: (options?: Partial<ClusterEmitterOptions>) =>
    new ClusterEmitter({ endpoints: cluster.endpoints, tenant: randomUUID(), ...options }),
})

test('listeners on other nodes get each message once and in order while the sender’s node is killed', async () => {
  const tenant = randomUUID()
  const open = (endpoint: string) => new ClusterEmitter({ endpoints: [endpoint], tenant })
  const [sender, one, other] = cluster.endpoints.map(open) as [ClusterEmitter, ClusterEmitter, ClusterEmitter]
  const heard: [number[], number[]] = [[], []]
  for (const [at, emitter] of [one, other].entries()) {
    await new Promise<void>((resolve) => {
      emitter.on(
        'news/#',
        ({ count }, done) => {
          heard[at]!.push(count as number)
          done()
        },
        () => resolve(),
      )
    })
  }
  const emit = (count: number) =>
    new Promise<void>((resolve, reject) => {
      sender.emit({ topic: 'news/x', count }, (error) => (error ? reject(error) : resolve()))
    })
  await emit(1)
  // Both have joined at the sender's home by then, whose connections they get from the membership.
  await until('the first one is heard', () => heard.every((list) => list.length === 1))
  const burst = Array.from({ length: 500 }, (_, i) => emit(i + 2))
  const killed = cluster.stop('n1', 'SIGKILL')
  const later = Array.from({ length: 500 }, (_, i) => emit(i + 502))
  await Promise.all([...burst, ...later])
  await until('the last one is heard', () => heard.every((list) => list.at(-1) === 1_001))
  for (const list of heard) expect(list).toEqual(Array.from({ length: 1_001 }, (_, i) => i + 1))
  for (const emitter of [sender, one, other]) emitter.close()
  await killed
  cluster.startNode('n1')
  await cluster.ready()
})

test('an invalid filter is rejected', async () => {
  const emitter = new ClusterEmitter({ endpoints: cluster.endpoints, tenant: randomUUID() })
  const error = await new Promise((resolve) => emitter.on('a#/b', () => {}, resolve))
  expect(error).toMatchObject({ code: 'BadRequest' })
  expect(() => emitter.on('a#/b', () => {})).toThrow(expect.objectContaining({ code: 'BadRequest' }))
  emitter.close()
})
