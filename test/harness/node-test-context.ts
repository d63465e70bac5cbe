/** The part of node:test's context that third-party suites use. `run` executes such a test under jest. */
import assert from 'node:assert'
import { expect } from '@jest/globals'

export class NodeTestContext {
  #planned: number | null = null
  #asserted = 0
  readonly assert = new Proxy(assert, {
    get: (target, name) => {
      const check = Reflect.get(target, name) as (...args: unknown[]) => void
      return (...args: unknown[]) => {
        this.#asserted++
        check(...args)
      }
    },
  })

  /** Runs one test of the suite, and fails as node:test would. */
  static async run(check: (t: NodeTestContext) => void | Promise<void>): Promise<void> {
    const context = new NodeTestContext()
    await check(context)
    if (context.#planned !== null) expect(context.#asserted).toBe(context.#planned)
  }

  plan(count: number): void {
    this.#planned = count
  }

  fail(why: string): void {
    assert.fail(why)
  }

  diagnostic(): void {}
}
