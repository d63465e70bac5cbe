import type { Mutant } from './mutant.ts'

export const upgradeMutants: readonly Mutant[] = [
  {
    id: 'upgrade-waits-for-all',
    bug: 'a range below the serving level waits until all its members have announced that level',
    among: 'stores-liveness',
    edits: [
      {
        package: 'store',
        file: 'change/level-gate.ts',
        find: 'return range.isBelowServingLevel || range.members',
        replace: 'return range.members',
      },
    ],
    seed: 44,
  },
]
