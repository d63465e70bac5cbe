import { expect, test } from '@jest/globals'
import { parseScript } from '@base-kv/test-kit'
import { Cluster } from './cluster.ts'

/** Node 3 returns after missing 100 entries of 100 kB, which node 1 committed at one per 50 ms. */
function afterOutage() {
  const cluster = new Cluster()
  const run = (line: string) => cluster.run(parseScript(`${line}\n----\n`).blocks[0]!.commands[0]!)
  const write = (count: number) => {
    for (let i = 0; i < count; i++) ['propose 1 bytes=100000', 'settle', 'pass 50'].forEach(run)
  }
  const lastIndex = (node: number) => Number(/(\d+)\/\d+$/.exec(run(`log ${node}`)[0]!)![1])
  const lag = () => lastIndex(1) - lastIndex(3)
  ;['cluster voters=1,2,3', 'campaign 1', 'settle', 'cut 3 from=1,2'].forEach(run)
  write(100)
  run('heal 3 from=1,2')
  write(10)
  return { run, write, lag }
}

test('under load, a returning voter gets its backlog gradually, within twice the length of its outage', () => {
  const { write, lag } = afterOutage()
  expect(lag()).toBeGreaterThan(30)
  write(190)
  expect(lag()).toBe(0)
})

test('the backlog is sent at once when the load ends', () => {
  const { run, lag } = afterOutage()
  run('pass 400')
  expect(lag()).toBe(0)
})

test('the backlog is sent at once when the quorum needs the voter', () => {
  const { run, write, lag } = afterOutage()
  run('cut 2 from=1,3')
  write(8)
  expect(lag()).toBe(0)
})
