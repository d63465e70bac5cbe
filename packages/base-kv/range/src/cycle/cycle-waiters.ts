/** Tasks that wait for the next Ready cycle or tick of a replica. */
import type { KvError } from '@base-kv/base'
import type { ReplicaContext } from '../replica-context.ts'
import type { Leadership } from './leadership.ts'

export class CycleWaiters {
  readonly #context: ReplicaContext
  readonly #leadership: Leadership
  #waiting: { readonly resolve: () => void; readonly reject: (error: KvError) => void }[] = []

  constructor(context: ReplicaContext, leadership: Leadership) {
    this.#context = context
    this.#leadership = leadership
  }

  get any(): boolean {
    return this.#waiting.length > 0
  }

  next(): Promise<void> {
    if (this.#context.closed) return Promise.reject(this.#context.closed)
    if (this.#leadership.hibernating) this.#context.wake()
    return new Promise((resolve, reject) => this.#waiting.push({ resolve, reject }))
  }

  notify(): void {
    if (!this.any) return
    const waiting = this.#waiting
    this.#waiting = []
    for (const { resolve } of waiting) resolve()
  }

  close(error: KvError): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const { reject } of waiting) reject(error)
  }
}
