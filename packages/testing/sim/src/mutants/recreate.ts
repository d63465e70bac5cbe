import type { Mutant } from './mutant.ts'

const inStore = (file: string, find: string, replace: string) => [
  { package: 'store', file: `change/${file}`, find, replace },
]

export const recreateMutants: readonly Mutant[] = [
  {
    id: 'recreate-held-keys',
    bug: 'keys are re-created although a reachable store holds them',
    among: 'data-scenarios',
    scenario: 'keys are not re-created while a reachable node holds them',
    edits: inStore('recreate-ranges.ts', 'if (holder) {', 'if (false) {'),
    seed: 33,
  },
  {
    id: 'recreate-ignores-running-store',
    bug: 'a running store that is named as lost is believed, and not asked',
    among: 'data-scenarios',
    scenario: 'keys are not re-created while a reachable node holds them',
    edits: [
      { package: 'server', file: 'recreate-call.ts', find: 'if (running) {', replace: 'if (false) {' },
      { package: 'server', file: 'recreate-call.ts', find: '...connected].filter', replace: '].filter' },
    ],
    seed: 33,
  },
  {
    id: 'recreate-without-claim',
    bug: 'two stores re-create the same keys at once',
    among: 'data-scenarios',
    scenario: 'two nodes that re-create the same keys at once make at most one range',
    edits: inStore('recreate-ranges.ts', 'this.#isCreating = true', ''),
    seed: 35,
  },
  {
    id: 'recreate-unfenced',
    bug: 'a replica that returns keeps serving re-created keys',
    among: 'data-scenarios',
    scenario: 'a replica that returns after its keys were re-created is fenced',
    edits: inStore(
      'recreation-fence.ts',
      'for (const range of [...this.#replicas.ranges.values()]) this.check(range)',
      '',
    ),
    seed: 35,
  },
  {
    id: 'recreate-fence-not-in-handshake',
    bug: 'only gossip fences a replica that returns',
    among: 'data-scenarios',
    scenario: 'a replica that returns after its keys were re-created is fenced',
    edits: [
      { package: 'server', file: 'node-peers.ts', find: 'store.recreations.map(encodeRecreation)', replace: '[]' },
    ],
    seed: 35,
  },
  {
    id: 'recreate-keeps-version',
    bug: 'a re-created range has no higher version than the lost one',
    among: 'data-scenarios',
    scenario: 'a replica that returns after its keys were re-created is fenced',
    edits: inStore('recreate-ranges.ts', 'recreatedHigh(known, this.#context.deps.clock.wallMs())', 'known'),
    seed: 35,
  },
  {
    id: 'recreate-without-floor',
    bug: 'a re-created range issues revisions again',
    among: 'data-scenarios',
    scenario: 'a re-created range issues higher revisions and does not apply a retry again',
    edits: inStore(
      'recreate-ranges.ts',
      'level: storage.level,\n      floor,',
      'level: storage.level,\n      floor: 0,',
    ),
    seed: 36,
  },
  {
    id: 'recreate-forgets-requests',
    bug: 'a re-created range applies the retry of an old write',
    among: 'data-scenarios',
    scenario: 'a re-created range issues higher revisions and does not apply a retry again',
    edits: inStore('recreate-ranges.ts', '[emptyRequestTable(floor)]', '[emptyRequestTable(0)]'),
    seed: 36,
  },
  {
    id: 'sole-voter-serves-at-start',
    bug: 'a sole voter that returns serves before a handshake can fence it',
    among: 'data-scenarios',
    scenario: 'a sole voter that returns after a re-creation serves nothing before its handshake',
    edits: [{ package: 'daemon', file: 'node.ts', find: 'gate.refusal(call.path) ?? ', replace: '' }],
    seed: 38,
  },
  {
    id: 'recreate-asks-once',
    bug: 'a lost node that has returned since the first confirmation is not fenced',
    among: 'data-scenarios',
    scenario: 'a lost node that returns while the fence is published is fenced before the range exists',
    edits: inStore('recreate-ranges.ts', 'await steps.askOthers(high)', ''),
    seed: 39,
  },
]
