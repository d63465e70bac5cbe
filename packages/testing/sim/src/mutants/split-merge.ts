import type { Mutant } from './mutant.ts'

/** Known bugs in splits and merges, put into whole stores. */
export const splitMergeMutants: readonly Mutant[] = [
  {
    id: 'half-forgets-vote',
    bug: 'a split overwrites term and vote of a right half that has voted',
    among: 'stores',
    edits: [
      {
        package: 'storage',
        file: 'log/log-store.ts',
        find: 'newHardState.term > log.hardState.term ? newHardState : log.hardState',
        replace: 'newHardState',
      },
    ],
    seed: 5,
  },
  {
    id: 'split-forgets-requests',
    bug: 'the right half of a split does not remember requests',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'apply/state-machine.ts',
        find: '[...this.#readyRequests().records(), ...records]',
        replace: 'records',
      },
    ],
    seed: 9,
  },
  {
    id: 'merge-forgets-requests',
    bug: 'a merge drops the request table of the absorbed range',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'apply/state-machine.ts',
        find: 'prepareAbsorb(this.#mergee(right).records(),',
        replace: 'prepareAbsorb([],',
      },
    ],
    seed: 124,
  },
  {
    id: 'frozen-takes-writes',
    bug: 'a range frozen for a merge keeps applying writes',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'apply/state-machine.ts',
        find: 'isFrozen ? refuse.frozen(this.#id) : this.#mutateOnce',
        replace: 'this.#mutateOnce',
      },
      {
        package: 'range',
        file: 'replica-context.ts',
        find: `if (this.isFrozen) return refuse.frozen(this.id)
`,
        replace: '',
      },
    ],
    seed: 43,
  },
  {
    id: 'late-freeze',
    bug: 'a freeze is applied whatever the version of the range is by then',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'merge/merge-apply.ts',
        find: 'sameVersion(ver, state.ver) &&',
        replace: '',
      },
    ],
    seed: 50,
  },
  {
    id: 'marker-before-freeze',
    bug: 'a replica absorbs a neighbour that has not applied all committed entries',
    among: 'stores',
    edits: [
      {
        package: 'store',
        file: 'change/merge-handler.ts',
        find: 'if (mergee.applied >= frozenAt.index) return true',
        replace: 'return true',
      },
    ],
    seed: 133,
  },
  {
    id: 'late-split-overwrites',
    bug: 'a late split recreates a removed replica of the right half',
    among: 'stores',
    edits: [
      {
        package: 'storage',
        file: 'log/log-store.ts',
        find: `    if (replica <= (this.tombstone(range) ?? -1)) return false
`,
        replace: '',
      },
    ],
    seed: 1375,
  },
  {
    id: 'half-without-log',
    bug: 'the data of a right half may be on disk before its log is',
    among: 'stores',
    edits: [
      {
        package: 'storage',
        file: 'engine-storage.ts',
        find: 'const { release } = this.data.split(left, { ...split, onDurable }, half)',
        replace: `const { release } = this.data.split(left, { ...split, onDurable }, half)
    release()`,
      },
    ],
    seed: 204,
  },
  {
    id: 'halves-keep-version',
    bug: 'both halves of a split keep the old version, so stale routes look current',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'change/split.ts',
        find: 'const ver = { high: state.ver.high + 1, low: 0 }',
        replace: 'const { ver } = state',
      },
    ],
    seed: 1,
  },
  {
    id: 'cancel-forgotten',
    bug: 'a cancelled merge is forgotten before the frozen range has learned of it',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'merge/merge-apply.ts',
        find: '{ ...state, merge: { ...merge, cancelled: true } }',
        replace: '{ ...state, merge: null }',
      },
    ],
    seed: 673,
  },
  {
    id: 'missed-split-drops-keys',
    bug: 'a replica that missed a split discards the keys of the right half before the store has it',
    among: 'stores',
    edits: [
      {
        package: 'store',
        file: 'replicas/kept-keys.ts',
        find: 'if (key === null) return true',
        replace: 'return true',
      },
    ],
    seed: 71,
  },
  {
    id: 'half-acknowledges-unflushed',
    bug: 'a right half acknowledges writes that a crash removes with the unflushed split',
    among: 'stores-liveness',
    edits: [{ package: 'storage', file: 'log/log-store.ts', find: 'log.held = []', replace: '' }],
    seed: 24,
  },
]
