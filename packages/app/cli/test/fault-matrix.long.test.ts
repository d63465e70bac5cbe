/** The remaining faults of fault-matrix.test.ts. */
import { expect } from '@jest/globals'
import { test } from '@base-kv/sim/nodes'
import { variants } from './fault-matrix/faults.ts'
import { runMatrix } from './fault-matrix/run-matrix.ts'

test.each(variants)('every command works or names a remedy: %s', async (fault) => {
  expect((await runMatrix(fault)).join('\n')).toBe('')
})
