/**
 * Queues a channel's unary calls beyond a limit. HTTP/2 would queue them too, but nghttp2 1.71 (Node.js 24.23) takes more than
 * 5,000 waiting frames for a flood, and closes the connection.
 */
import { KvError } from '@base-kv/base'
import type { CallOptions } from './channel-types.ts'
import { TIMER_MS_MAX } from './metadata.ts'

const RUNNING_MAX = 2_048

export class UnaryQueue {
  readonly #address: string
  /** Each function starts a call, the oldest first. */
  readonly #waiting = new Set<() => void>()
  #running = 0

  constructor(address: string) {
    this.#address = address
  }

  /** @param call gets the options with what is left of the deadline */
  run(options: CallOptions, call: (options: CallOptions) => Promise<Buffer>): Promise<Buffer> {
    const { signal, deadlineMs = Infinity } = options
    if (this.#running < RUNNING_MAX || signal?.aborted) return this.#start(call(options))
    const endMs = performance.now() + deadlineMs
    return new Promise((resolve, reject) => {
      const leave = (): void => {
        this.#waiting.delete(start)
        clearTimeout(timer)
        signal?.removeEventListener('abort', cancel)
      }
      const fail = (error: KvError): void => {
        leave()
        reject(error)
      }
      const start = (): void => {
        leave()
        resolve(this.#start(call({ ...options, deadlineMs: Math.max(1, Math.ceil(endMs - performance.now())) })))
      }
      const cancel = (): void => fail(new KvError('Cancelled', 'the call was cancelled'))
      const timeOut = (): void =>
        fail(new KvError('DeadlineExceeded', `${this.#address} did not answer within ${deadlineMs} ms`))
      const timer = deadlineMs <= TIMER_MS_MAX ? setTimeout(timeOut, deadlineMs) : undefined
      signal?.addEventListener('abort', cancel)
      this.#waiting.add(start)
    })
  }

  #start(reply: Promise<Buffer>): Promise<Buffer> {
    this.#running++
    reply.then(this.#ended, this.#ended)
    return reply
  }

  readonly #ended = (): void => {
    if (--this.#running < RUNNING_MAX) this.#waiting.values().next().value?.()
  }
}
