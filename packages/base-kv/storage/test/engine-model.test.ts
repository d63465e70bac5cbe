import { test } from '@jest/globals'
import { runEngineModel } from './engine-model.ts'

test('seed 1: LevelDB and its read views agree with the model', () => runEngineModel(1, 300))
