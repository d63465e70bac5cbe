import type { Mutant } from './mutant.ts'

/** Known bugs above stores, put into whole nodes and their clients. */
export const nodesMutants: readonly Mutant[] = [
  {
    id: 'blind-retry',
    bug: 'the client library retries a write of unknown outcome with a new request ID',
    among: 'nodes',
    edits: [
      {
        package: 'client',
        file: 'operation.ts',
        find: 'this.wire.retry = true',
        replace: 'this.wire.sequence = (this.wire.sequence ?? 0) + 2 ** 40',
      },
    ],
    seed: 1,
  },
]
