import { expect, test } from '@jest/globals'
import { ClusterEmitter } from '../src/index.ts'
import { startNode } from './nodes.ts'

async function start(filtersMax: number) {
  const node = await startNode({ filtersMax })
  const emitter = new ClusterEmitter({ endpoints: [node.address] })
  const received: string[] = []
  const listener: Parameters<ClusterEmitter['on']>[1] = ({ topic }, done) => {
    received.push(topic)
    done()
  }
  return {
    received,
    on: (filter: string) => new Promise((resolve) => emitter.on(filter, listener, resolve)),
    off: (filter: string) => new Promise<void>((resolve) => emitter.removeListener(filter, listener, resolve)),
    emit: (topic: string) => new Promise((resolve) => emitter.emit({ topic }, resolve)),
    async [Symbol.asyncDispose]() {
      emitter.close()
      await node.close(0)
    },
  }
}

test("a filter beyond the node's limit is refused, and the others keep working", async () => {
  await using emitter = await start(2)
  await emitter.on('a')
  await emitter.on('b')
  expect(await emitter.on('c')).toMatchObject({ code: 'BadRequest', hint: expect.stringContaining('liveFiltersMax') })
  await emitter.off('b')
  expect(await emitter.on('c')).toBeUndefined()
  await Promise.all(['a', 'b', 'c'].map(emitter.emit))
  expect(emitter.received).toEqual(['a', 'c'])
})

test('filters that exceed one request are registered when a node is joined', async () => {
  await using emitter = await start(1_000)
  const filters = Array.from({ length: 150 }, (_, at) => String(at).padEnd(60_000, 'x'))
  await Promise.all(filters.map(emitter.on))
  await emitter.emit(filters.at(-1)!)
  expect(emitter.received).toHaveLength(1)
})
