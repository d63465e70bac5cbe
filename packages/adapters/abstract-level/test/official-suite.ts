/**
 * Runs abstract-level's test suite against the cluster at BASE_KV_ENDPOINTS. The suite is written for tape, whose API
 * `tapeAdapter` maps to node:test. It runs as a separate process, outside Jest.
 */
import { createRequire } from 'node:module'
import { after, test, type TestContext } from 'node:test'
import type { AbstractDatabaseOptions } from 'abstract-level'
import { openClient } from '@base-kv/client/internal'
import { BaseKvLevel } from '../src/index.ts'

type TapeTest = (t: ReturnType<typeof tapeAdapter>) => Promise<void> | void
type Suite = (options: {
  readonly test: (name: string, run: TapeTest) => void
  readonly factory: (options?: AbstractDatabaseOptions<string, string>) => BaseKvLevel
}) => void

const suite = createRequire(import.meta.url)('abstract-level/test') as Suite
const client = openClient({ endpoints: (process.env['BASE_KV_ENDPOINTS'] ?? '').split(',') })
after(() => client.close())

let databases = 0
suite({
  test: (name, run) => void test(name, (t) => run(tapeAdapter(t))),
  // Each database gets its own prefix, because earlier data is not deleted.
  factory: (options) => new BaseKvLevel(`suite ${process.pid}/${databases++}/`, client, options),
})

function tapeAdapter(t: TestContext) {
  return {
    // Also counts assertions made after the test function has returned.
    plan: (count: number) => t.plan(count, { wait: 10_000 }),
    end: () => {},
    ok: (value: unknown) => t.assert.ok(value),
    pass: () => t.assert.ok(true),
    fail: (message: string) => t.assert.fail(message),
    is: (actual: unknown, expected: unknown) => t.assert.strictEqual(actual, expected),
    isNot: (actual: unknown, expected: unknown) => t.assert.notStrictEqual(actual, expected),
    same: (actual: unknown, expected: unknown) => t.assert.deepStrictEqual(actual, expected),
    throws: (run: () => void, isRight: (error: Error) => boolean) => t.assert.throws(run, isRight),
    doesNotThrow: (run: () => void) => t.assert.doesNotThrow(run),
  }
}
