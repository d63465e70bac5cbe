import { KvError } from '@base-kv/base'

export const showError = (thrown: unknown): string =>
  thrown instanceof KvError ? `${thrown.code}: ${thrown.message}` : String(thrown)

/** What one user of a cluster sees: how many calls succeeded, which failed, and the slowest. */
export class Calls {
  succeeded = 0
  slowestMs = 0
  /** One line for each failed or lost operation. */
  readonly failures: string[] = []
  onFailure: (what: string) => void = () => {}

  /** @returns whether the call succeeded */
  async measure(what: string, call: () => Promise<unknown>): Promise<boolean> {
    const startMs = performance.now()
    try {
      await call()
      this.succeeded++
      return true
    } catch (thrown) {
      this.fail(`${what}: ${showError(thrown)}`)
      return false
    } finally {
      this.took(performance.now() - startMs)
    }
  }

  took(durationMs: number): void {
    this.slowestMs = Math.max(this.slowestMs, durationMs)
  }

  fail(what: string, count = 1): void {
    for (let left = count; left > 0; left--) this.failures.push(what)
    if (count > 0) this.onFailure(what)
  }
}
