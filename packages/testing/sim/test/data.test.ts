import { test } from '@base-kv/sim/nodes'
import { dataScenarios, playScenario } from '../src/nodes/data/scenario-runner.ts'

test.each(dataScenarios)('%s', (_name, scenario) => playScenario(scenario))
