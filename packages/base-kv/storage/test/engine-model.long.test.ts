import { test } from '@jest/globals'
import { runEngineModel } from './engine-model.ts'

test.each([2, 3, 4])(
  'seed %i: LevelDB and its read views agree with the model',
  (seed) => runEngineModel(seed, 2500),
  900_000,
)
