/**
 * Jest starts the slowest files first, so that no worker is left with a slow file at the end. Without timings from an
 * earlier run, as in CI, it sorts by file size, and small but slow files would start last.
 */
import sequencer from '@jest/test-sequencer'

// The package's types describe its CommonJS entry point, where the class is the `default` property.
const JestSequencer = sequencer as unknown as typeof sequencer.default
type Tests = Parameters<InstanceType<typeof JestSequencer>['sort']>[0]

/** The slowest group first. Other files follow in jest's order. */
const SLOW = [
  /\/(mutants|nodes|workloads|install-methods|package|kill-points|rolling-upgrade)\.long\./,
  /\/e2e\/(formats|dashboard)\.long\.|\/(fault-matrix|wrong-clock|upgrade-faults|degraded|membership|foreground|first-session)\./,
  /\/testing\/sim\/test\/|\/(engine-model|log-retention|txn-rounds|feature-levels|killed-commands|slow-disks)\./,
  /\/test\/e2e\/|\/app\/(cli|daemon)\/test\//,
]

function rank({ path, duration }: Tests[number]): number {
  const group = duration === undefined ? SLOW.findIndex((pattern) => pattern.test(path)) : -1
  return group === -1 ? SLOW.length : group
}

export default class SlowFirstSequencer extends JestSequencer {
  override async sort(tests: Tests): Promise<Tests> {
    return (await super.sort(tests)).toSorted((one, other) => rank(one) - rank(other))
  }
}
