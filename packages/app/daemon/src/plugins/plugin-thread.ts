/** A worker thread that runs a third-party package. Whatever the package does, every call settles within a deadline. */
import { Worker } from 'node:worker_threads'
import type { PluginCalls, PluginSource } from './plugin-worker.ts'

const LOAD_DEADLINE_MS = 20_000
const CALL_DEADLINE_MS = 2_000
/** Deadlines are counted in ticks, so that a pause of the whole process is not blamed on the plugin. */
const TICK_MS = 100
const HEAP_MAX_MB = 256

export class PluginThread {
  readonly #worker: Worker
  #pending: { resolve(value: unknown): void; reject(error: Error): void } | null = null
  #failure: Error | null = null

  /** Call `load` first. */
  constructor(source: PluginSource) {
    this.#worker = new Worker(new URL('../../dist/plugins/plugin-worker.js', import.meta.url), {
      workerData: source,
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MAX_MB },
    })
    this.#worker.on('message', (value) => this.#pending?.resolve(value))
    this.#worker.on('error', (error: unknown) => this.#fail(String((error as Partial<Error> | null)?.message ?? error)))
    this.#worker.on('exit', (code) => this.#fail(`the plugin exited with code ${code}`))
    this.#worker.unref()
  }

  /**
   * One call at a time.
   * @throws Error if the call fails or times out, or the thread has failed since the last call
   */
  async call<Method extends keyof PluginCalls>(
    method: Method,
    ...args: Parameters<PluginCalls[Method]>
  ): Promise<Awaited<ReturnType<PluginCalls[Method]>>> {
    if (this.#failure) throw this.#failure
    const deadlineMs = method === 'load' ? LOAD_DEADLINE_MS : CALL_DEADLINE_MS
    let ticks = 0
    const timer = setInterval(() => {
      if (++ticks * TICK_MS > deadlineMs) this.#fail(`${method} did not finish within ${deadlineMs} ms`)
    }, TICK_MS)
    try {
      return (await new Promise((resolve, reject) => {
        this.#pending = { resolve, reject }
        this.#worker.postMessage({ method, args }, [])
      })) as Awaited<ReturnType<PluginCalls[Method]>>
    } finally {
      clearInterval(timer)
      this.#pending = null
    }
  }

  close(): void {
    this.#fail('the plugin was stopped')
  }

  #fail(reason: string): void {
    this.#failure ??= new Error(reason)
    this.#pending?.reject(this.#failure)
    void this.#worker.terminate()
  }
}
