import { type KvError, limits } from '@base-kv/base'
import { VirtualTime } from '@base-kv/test-kit'
import { expect, test } from '@jest/globals'
import { CallQueue, type CallQueueOptions } from '../src/routing/call-queue.ts'
import { Wheel } from '../src/routing/wheel.ts'

function start(options: Omit<CallQueueOptions, 'noun'>) {
  const time = new VirtualTime()
  const wheel = new Wheel({ tickMs: 5 }, { clock: time, timers: time })
  return {
    time,
    wheel,
    queue: new CallQueue({ noun: 'calls', ...options }, { wheel, nowMs: () => time.monotonicMs() }),
  }
}

const overloaded = { code: 'TryLater', applied: 'no', message: expect.stringContaining('overloaded with calls') }

test('calls start in order, except for those that have reached their deadline or were aborted', async () => {
  const { time, wheel, queue } = start({ countMax: 1 })
  const release = await queue.enter(100)
  const abort = new AbortController()
  const started: string[] = []
  const call = async (name: string, timeoutMs: number, signal?: AbortSignal): Promise<void> => {
    const leave = await queue.enter(timeoutMs, signal)
    started.push(name)
    leave()
  }
  const [first, late, aborted] = [call('first', 1_000), call('late', 50), call('aborted', 1_000, abort.signal)]
  const second = call('second', 1_000)
  abort.abort()
  await expect(aborted).rejects.toMatchObject({ code: 'Cancelled', applied: 'no' })
  time.advance(60)
  await expect(late).rejects.toMatchObject(overloaded)
  release()
  release()
  await Promise.all([first, second, call('newest', 1_000)])
  expect(started).toEqual(['first', 'second', 'newest'])
  expect(wheel.size).toBe(0)
  expect([queue.tryEnter(0), queue.tryEnter(0)]).toEqual([true, false])
})

test.each([
  ['calls', 0, limits.clientWaitingMax],
  ['bytes', limits.clientWaitingBytesMax / 4, 4],
])('the queue has a limit on its %s', (_, bytes, countMax) => {
  const { queue } = start({ countMax: 1 })
  queue.tryEnter(0)
  const errors: KvError[] = []
  const call = { bytes, deadlineMs: Infinity, start() {}, fail: (error: KvError) => void errors.push(error) }
  const leave = queue.wait(call)
  for (let i = 0; i < countMax; i++) queue.wait(call)
  expect(errors).toEqual([expect.objectContaining(overloaded)])
  leave()
  queue.wait(call)
  expect(errors).toHaveLength(1)
})

test('under lasting overload, the calls that start have time to finish', async () => {
  const { time, queue } = start({ countMax: 20 })
  const [durationMs, timeoutMs, runMs] = [200, 1_000, 20_000]
  const counts = { served: 0, late: 0, refused: 0 }
  // Twice as many calls arrive as can be served.
  for (let ms = 0; ms < runMs; ms += 5) {
    const deadlineMs = time.monotonicMs() + timeoutMs
    const run = (release: () => void): void => {
      const leftMs = deadlineMs - time.monotonicMs()
      counts[leftMs >= durationMs ? 'served' : 'late']++
      time.after(Math.min(durationMs, leftMs), release)
    }
    queue.enter(timeoutMs).then(run, () => counts.refused++)
    time.advance(5)
    await new Promise((resolve) => process.nextTick(resolve))
  }
  expect(counts.late).toBe(0)
  expect(counts.served).toBeGreaterThan((0.95 * 20 * runMs) / durationMs)
  expect(counts.refused).toBeGreaterThan(0)
})

test('the age of a long-lived call does not make the next one look hopeless', async () => {
  const { time, queue } = start({ countMax: 1, isLongLived: true })
  const release = await queue.enter(100)
  time.advance(3_600_000)
  const next = queue.enter(100)
  release()
  await expect(next).resolves.toBeInstanceOf(Function)
})

test.each([
  ['an outage', 20, 3_000],
  ['one slow call', 1, 600_000],
])('%s does not make the waiting calls look hopeless', async (_, slowCount, slowMs) => {
  const { time, queue } = start({ countMax: slowCount })
  const slow = await Promise.all(Array.from({ length: slowCount }, () => queue.enter(slowMs)))
  time.advance(slowMs - 100)
  const waiting = Array.from({ length: 100 }, () => queue.enter(2_000).then((release) => release()))
  time.advance(100)
  for (const release of slow) release()
  expect((await Promise.allSettled(waiting)).filter(({ status }) => status === 'rejected').length).toBe(0)
})
