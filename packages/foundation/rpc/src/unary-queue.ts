/**
 * Queues a channel's unary calls beyond a limit. HTTP/2 would queue them too, but nghttp2 1.71 (Node.js 24.23) takes more than
 * 5,000 waiting frames for a flood, and closes the connection.
 */
import { KvError, Semaphore } from '@base-kv/base'
import type { CallOptions } from './channel-types.ts'
import { TIMER_MS_MAX } from './metadata.ts'

const RUNNING_MAX = 2_048

export class UnaryQueue {
  readonly #address: string
  readonly #calls = new Semaphore({ limit: RUNNING_MAX })

  constructor(address: string) {
    this.#address = address
  }

  /** @param call gets the options with what is left of the deadline */
  run(options: CallOptions, call: (options: CallOptions) => Promise<Buffer>): Promise<Buffer> {
    const { signal, deadlineMs = Infinity } = options
    if (signal?.aborted) return call(options)
    if (!this.#calls.isFull) return this.#calls.run(() => call(options))
    const endMs = performance.now() + deadlineMs
    return new Promise((resolve, reject) => {
      const endWait = (): void => {
        clearTimeout(timer)
        signal?.removeEventListener('abort', cancel)
      }
      const fail = (error: KvError): void => {
        endWait()
        release()
        reject(error)
      }
      const cancel = (): void => fail(new KvError('Cancelled', 'the call was cancelled'))
      const timeOut = (): void =>
        fail(new KvError('DeadlineExceeded', `${this.#address} did not answer within ${deadlineMs} ms`))
      const timer = deadlineMs <= TIMER_MS_MAX ? setTimeout(timeOut, deadlineMs) : undefined
      signal?.addEventListener('abort', cancel)
      const release = this.#calls.acquire(() => {
        endWait()
        resolve(call({ ...options, deadlineMs: Math.max(1, Math.ceil(endMs - performance.now())) }).finally(release))
      })
    })
  }
}
