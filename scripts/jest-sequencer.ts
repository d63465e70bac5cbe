/**
 * Jest starts the slowest files first, so that no worker is left with a slow file at the end. Without timings from an
 * earlier run, as in CI, it sorts by file size, and these small but slow files would start last.
 */
import sequencer from '@jest/test-sequencer'

// The package's types describe its CommonJS entry point, where the class is the `default` property.
const JestSequencer = sequencer as unknown as typeof sequencer.default
type Tests = Parameters<InstanceType<typeof JestSequencer>['sort']>[0]

const SLOW = /\/testing\/sim\/test\/|\/engine-model\./

export default class SlowFirstSequencer extends JestSequencer {
  override async sort(tests: Tests): Promise<Tests> {
    const sorted = await super.sort(tests)
    const isFirst = ({ path, duration }: Tests[number]): boolean => duration === undefined && SLOW.test(path)
    return [...sorted.filter(isFirst), ...sorted.filter((test) => !isFirst(test))]
  }
}
