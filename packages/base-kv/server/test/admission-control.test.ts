import { expect, test } from '@jest/globals'
import { AdmissionControl } from '../src/admission-control.ts'

const turn = () => new Promise((resolve) => setImmediate(resolve))

/** A stream with queued operations. Like a socket, it delivers them asynchronously, one by one, unless it is paused. */
class Stream {
  taken = 0
  isHeld = false
  readonly #admission: AdmissionControl
  #waiting: number

  constructor(admission: AdmissionControl, waiting: number) {
    this.#admission = admission
    this.#waiting = waiting
    admission.join(this)
    this.bring()
  }

  bring(): void {
    while (!this.isHeld && this.#waiting > 0) {
      this.#waiting--
      this.taken++
      this.#admission.began(this)
    }
  }

  hold(): void {
    this.isHeld = true
  }

  release(): void {
    this.isHeld = false
    process.nextTick(() => this.bring())
  }
}

test('operations in flight stay within the limit, and every stream is served', async () => {
  const admission = new AdmissionControl(10)
  const streams = Array.from({ length: 5 }, () => new Stream(admission, 30))
  const taken = () => streams.reduce((sum, stream) => sum + stream.taken, 0)
  let answered = 0
  while (answered < 150) {
    expect(taken() - answered).toBeLessThanOrEqual(10)
    admission.answered()
    answered++
    await turn()
    await turn()
    // Each resume admits about five.
    if (answered === 50) for (const stream of streams) expect(stream.taken).toBeGreaterThan(5)
  }
  expect(taken()).toBe(150)
  expect(streams.every(({ isHeld }) => !isHeld)).toBe(true)
})

test('a closed stream is not resumed', async () => {
  const admission = new AdmissionControl(1)
  const stream = new Stream(admission, 1)
  expect(stream.isHeld).toBe(true)
  admission.leave(stream)
  admission.answered()
  await turn()
  expect(stream.isHeld).toBe(true)
})
