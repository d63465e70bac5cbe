import type { Runner } from './commands.ts'
import { allOfStores } from './coverage.ts'
import { drawLivenessPlan, drawStoresPlan, livenessFaults } from './plan.ts'
import { runStoresSeed } from './run.ts'

const general: Runner = {
  flags: ['--stores'],
  run: (seed, write) => runStoresSeed(seed, drawStoresPlan, write),
  wanted: allOfStores,
}

const liveness: Runner = {
  flags: ['--stores', '--liveness'],
  run: (seed, write) => runStoresSeed(seed, drawLivenessPlan, write),
  wanted: [...livenessFaults, 'splitDone', 'mergeDone', 'moveDone'],
}

export const storesRunner = (isLiveness: boolean): Runner => (isLiveness ? liveness : general)
