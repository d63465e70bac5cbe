/** Every administrative command on a sick cluster. docs/reference/sick-cluster.md has the results as a table. */
import { expect } from '@jest/globals'
import { test } from '@base-kv/sim/nodes'
import { quickFaults } from './fault-matrix/faults.ts'
import { runMatrix } from './fault-matrix/run-matrix.ts'

test.each(quickFaults)('every command works or names a remedy: %s', async (fault) => {
  expect((await runMatrix(fault)).join('\n')).toBe('')
})
