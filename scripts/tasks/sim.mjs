// `npm run sim`: the simulator as one file, which is made anew each time; or as modules, where known bugs are put into these.
import { join } from 'node:path'
import { become } from '../launch/become.mjs'
import { root } from '../launch/root.mjs'
import { startedBy } from '../launch/started-by.mjs'
import { simulatorFile, writeSimulator } from './bundle.mjs'

const words = process.argv.slice(2)
const runsSeeds = !words.some((word) => /^(?:--mutants?|--gossip|--balance|--workloads|--help|-h)(?:=|$)/.test(word))
if (runsSeeds) await writeSimulator()
const script = runsSeeds
  ? ['--enable-source-maps', simulatorFile]
  : ['--conditions=source', join(root, 'packages/testing/sim/src/main.ts')]
// With little room for what is short-lived, clearing it away took an eighth of the time.
const room = ['--min-semi-space-size=64', '--max-semi-space-size=64']
room.push('--external-memory-accounted-in-global-limit', '--initial-old-space-size=512')
become(['--no-warnings', ...room, ...script, ...words], { diesWith: startedBy() })
