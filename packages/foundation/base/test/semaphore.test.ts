import { expect, test } from '@jest/globals'
import { VirtualTime } from '@base-kv/test-kit'
import { Semaphore, type SemaphoreOptions } from '../src/semaphore.ts'

function start(options: SemaphoreOptions) {
  const [semaphore, started] = [new Semaphore(options), [] as string[]]
  const acquire = (name: string, weight = 1) => semaphore.acquire(() => started.push(name), weight)
  return { semaphore, started, acquire }
}

test('calls start in order and in bounded numbers, and fail separately', async () => {
  const [semaphore, started] = [new Semaphore({ limit: 3 }), [] as number[]]
  let [running, most] = [0, 0]
  const call = (at: number): Promise<number> => {
    started.push(at)
    if (at === 5) throw new Error('failed at once')
    most = Math.max(most, ++running)
    return new Promise((resolve, reject) =>
      setImmediate(() => (running--, at === 7 ? reject(new Error()) : resolve(at))),
    )
  }
  const all = Array.from({ length: 20 }, (_, at) => at)
  const results = Promise.all(all.map((at) => semaphore.run(() => call(at)).catch(() => -1)))
  expect([semaphore.isFull, semaphore.waiting]).toEqual([true, 17])
  expect({ results: await results, started, most }).toEqual({
    results: all.with(5, -1).with(7, -1),
    started: all,
    most: 3,
  })
  expect(semaphore.isFull).toBe(false)
})

test('a call starts while the running ones weigh less than a limit that can change', () => {
  let limit = 10
  const { semaphore, started, acquire } = start({ limit: () => limit })
  const [release] = ['a', 'b', 'c', 'd'].map((name) => acquire(name, 6))
  expect(started).toEqual(['a', 'b'])
  release!()
  release!()
  expect(started).toEqual(['a', 'b', 'c'])
  limit = 13
  semaphore.grant()
  expect(started).toEqual(['a', 'b', 'c', 'd'])
})

test('a call that leaves the queue never starts, and frees no room', () => {
  const { semaphore, started, acquire } = start({ limit: 1 })
  const [release, leave] = ['a', 'b', 'c'].map((name) => acquire(name))
  leave!()
  expect([started, semaphore.waiting]).toEqual([['a'], 1])
  release!()
  expect(started).toEqual(['a', 'c'])
})

test('calls stop counting only after none has ended for the time of the lease', () => {
  const timers = new VirtualTime()
  const { started, acquire } = start({ limit: 2, lease: { durationMs: 100, timers } })
  const [a, b] = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => acquire(name))
  timers.advance(99)
  a!()
  timers.advance(99)
  expect(started).toEqual(['a', 'b', 'c'])
  timers.advance(1)
  b!()
  expect(started).toEqual(['a', 'b', 'c', 'd', 'e'])
})
