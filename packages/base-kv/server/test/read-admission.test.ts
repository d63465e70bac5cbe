import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { ReadAdmission, type ReadConsumer } from '../src/read-admission.ts'

const large = new Uint8Array(1024 * 1024)

beforeEach(() => void jest.useFakeTimers())
afterEach(() => void jest.useRealTimers())

function setUp() {
  const after = (delayMs: number, run: () => void) => {
    const timer = setTimeout(run, Math.max(1, delayMs))
    return () => clearTimeout(timer)
  }
  const admission = new ReadAdmission({ clock: { monotonicMs: () => Date.now(), wallMs: () => 0 }, timers: { after } })
  const read = (count: number, consumer: ReadConsumer, answer: Uint8Array | Promise<Uint8Array> = large, kind = 1) => {
    const outcome = { ran: 0, refused: 0 }
    const request = { store: 'kv.store', kind, consumer }
    const run = () => {
      outcome.ran++
      void admission.run(request, () => answer)
    }
    for (let i = 0; i < count; i++) {
      if (admission.admits(request)) run()
      else admission.wait(request, (error) => (error ? outcome.refused++ : run()))
    }
    return outcome
  }
  return { admission, read }
}

test('large reads run a few per tick, and another client does not wait for all of them', () => {
  const { read } = setUp()
  const greedy = read(1000, {})
  const other = read(1, {})
  expect(greedy.ran).toBe(2)
  jest.advanceTimersByTime(2)
  expect(other.ran).toBe(1)
  expect(greedy.ran).toBeLessThan(10)
  jest.runAllTimers()
  expect(greedy).toEqual({ ran: 1000, refused: 0 })
})

test('small reads do not wait', () => {
  expect(setUp().read(4096, {}, new Uint8Array(100)).ran).toBe(4096)
})

test('reads wait for room at their consumer, and are refused without running if it stalls or leaves', () => {
  const { read } = setUp()
  let hasRoom = false
  const slow = read(5, { hasRoomFor: () => hasRoom })
  const stalled = read(5, { hasRoomFor: () => false, stallTimeoutMs: 1000 })
  const gone = read(5, { hasRoomFor: () => false, cancelled: true })
  jest.advanceTimersByTime(900)
  expect([slow.ran, stalled.refused, gone.refused]).toEqual([0, 0, 5])
  hasRoom = true
  jest.advanceTimersByTime(200)
  expect([slow.ran, stalled]).toEqual([5, { ran: 0, refused: 5 }])
})

test('asynchronous queries start in bounded groups, and long polls block nothing', () => {
  const { read } = setUp()
  const polls = read(200, {}, new Promise(() => {}), 2)
  expect([polls.ran, read(1, {}).ran]).toEqual([64, 1])
  jest.runAllTimers()
  expect(polls.ran).toBe(200)
})

test('reads that take long yield to the event loop, however small their answers are', () => {
  const { admission } = setUp()
  const request = { store: 'kv.store', kind: 1 }
  let count = 0
  for (; count < 2000 && admission.admits(request); count++)
    void admission.run(request, () => (jest.setSystemTime(Date.now() + 5), new Uint8Array(1)))
  expect(count).toBeLessThanOrEqual(11)
  jest.advanceTimersByTime(1)
  expect(admission.admits(request)).toBe(true)
})

test('the place of a query that has waited for the disk goes to the clients that wait, alternately', async () => {
  const { admission } = setUp()
  const started: string[] = []
  const answers: PromiseWithResolvers<Uint8Array>[] = []
  const start = (name: string, count: number) => {
    const request = { store: 'kv.store', kind: 1, consumer: {} }
    const run = () => {
      started.push(name)
      answers.push(Promise.withResolvers())
      void admission.run(request, () => answers.at(-1)!.promise, true)
    }
    for (let i = 0; i < count; i++) {
      if (admission.admits(request)) run()
      else admission.wait(request, run)
    }
  }
  start('greedy', 1000)
  start('other', 2)
  for (const answer of answers.slice(0, 5)) answer.resolve(new Uint8Array(1))
  await answers[4]!.promise
  expect(started.slice(64)).toEqual(['greedy', 'other', 'greedy', 'other', 'greedy'])
})

test('new reads do not take the room that earlier reads of their consumer wait for', () => {
  const { admission } = setUp()
  let room = 0
  const request = { store: 'kv.store', kind: 1, consumer: { hasRoomFor: () => room > 0 } }
  const ran: number[] = []
  /** As the gateway does, it asks again after a wait. */
  const read = (number: number) => {
    if (!admission.admits(request)) return admission.wait(request, () => read(number))
    room--
    ran.push(number)
  }
  read(0)
  read(1)
  for (let number = 2; number < 6; number++) {
    room = 1
    read(number)
    jest.advanceTimersByTime(10)
  }
  expect(ran).toEqual([0, 1, 2, 3])
})

test('a read passes those of its consumer that wait for queries of another kind', () => {
  const { read } = setUp()
  const consumer = {}
  read(200, consumer, new Promise(() => {}), 2)
  expect(read(1, consumer).ran).toBe(1)
})

test('closing answers the reads that wait', () => {
  const { admission, read } = setUp()
  const outcome = read(10, {})
  admission.close()
  expect(outcome).toEqual({ ran: 2, refused: 8 })
})

test('backlogs that fill the queue leave room for a client with few reads', () => {
  const { read } = setUp()
  const stalled = { hasRoomFor: () => false }
  expect(read(70_000, stalled).refused).toBe(70_000 - 64 * 1024)
  const other = read(10, {})
  jest.advanceTimersByTime(100)
  expect(other).toEqual({ ran: 10, refused: 0 })
})
