import { test } from '@jest/globals'
import { checkAgainstModel, checkTornWrite } from './journal-checks.ts'

test.each([3, 4, 5, 6, 7, 8])(
  'seed %d: the journal agrees with a map across restarts, and its files stay small',
  (seed) => checkAgainstModel(seed),
)

test.each([40, 41, 42, 43, 44, 45, 46, 47, 48, 49])(
  'a torn write after %d batches is atomic, and the next write succeeds',
  (batches) => checkTornWrite(batches),
)
