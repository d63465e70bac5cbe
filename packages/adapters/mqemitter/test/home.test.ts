import { expect, test } from '@jest/globals'
import { silentLog as log } from '@base-kv/base'
import { LiveHub } from '@base-kv/live'
import { startRpcServer } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { ClusterEmitter } from '../src/index.ts'

const startNode = (bind: string) => {
  const hub = new LiveHub({ filtersMax: 10 }, { log, nodes: () => [] })
  return startRpcServer({ bind, log, services: [hub.service] })
}

test('messages go through a node that all can reach, once it is known that some cannot reach the first one', async () => {
  const first = await startNode('127.0.0.1:0')
  const notYet = await startNode('127.0.0.1:0')
  await notYet.close(0)
  const sender = new ClusterEmitter({ endpoints: [first.address, notYet.address] })
  let sent = 0
  const emit = () => new Promise<void>((resolve) => void sender.emit({ topic: 'news', count: ++sent }, () => resolve()))
  // Through the first one.
  await emit()
  const second = await startNode(notYet.address)
  const cutOff = new ClusterEmitter({ endpoints: [second.address] })
  const heard: number[] = []
  await new Promise<void>((resolve) => {
    const listener: Parameters<ClusterEmitter['on']>[1] = ({ count }, done) => {
      heard.push(count as number)
      done()
    }
    cutOff.on('news', listener, () => resolve())
  })
  await until('it is heard', async () => {
    await emit()
    return heard.length > 0
  })
  await Promise.all(Array.from({ length: 1_000 }, emit))
  await until('the last one is heard', () => heard.at(-1) === sent)
  const [from = 0] = heard
  expect(heard).toEqual(Array.from({ length: sent - from + 1 }, (_, i) => from + i))
  for (const one of [sender, cutOff]) one.close()
  for (const node of [first, second]) await node.close(0)
})
