import type { Mutant } from './mutant.ts'

const takeSnapshot = { package: 'kv-store', file: 'snapshots/take-snapshot.ts' }
const holder = { package: 'kv-store', file: 'snapshots/snapshot-holder.ts' }

/** One bug per safety rule of read snapshots. */
export const snapshotMutants: readonly Mutant[] = [
  {
    id: 'snapshot-drops-intents',
    bug: 'a snapshot leaves out the writes that have committed but are not finished',
    among: 'data',
    edits: [{ ...holder, find: 'part.resolve(decisions)', replace: 'part.resolve(new Map())' }],
    seed: 6,
  },
  {
    id: 'snapshot-without-hold',
    bug: 'a snapshot pins its ranges one after another, and neither pauses nor confirms them',
    among: 'data',
    edits: [
      {
        ...takeSnapshot,
        find: 'async (store) => ({ store, reply: await askStore(gateway, store, kind, body) })',
        replace:
          'async (store, at) => ({ store, reply: await sleep(timers, 60 * at).then(() => askStore(gateway, store, kind, body)) })',
      },
      { ...holder, find: 'charged.push(budget)', replace: 'charged.push(budget); snapshot.resume()' },
      { ...holder, find: '.map((hold) => hold.confirm())', replace: '.map(() => Promise.resolve())' },
    ],
    seed: 4,
  },
  {
    id: 'snapshot-pins-locked-keys',
    bug: 'a snapshot of one range ignores its intents',
    among: 'data-scenarios',
    scenario: 'a snapshot has all of a committed transaction that is not finished',
    edits: [{ ...holder, find: ' || replica?.state.txns.blocksScan(span)', replace: '' }],
    seed: 62,
  },
  {
    id: 'snapshot-decisions-read-once',
    bug: 'a snapshot reads the decisions outside its span at different instants',
    among: 'data-scenarios',
    scenario: 'a snapshot reads decisions outside its span as of one instant',
    edits: [{ ...takeSnapshot, find: 'committed.push(...found)', replace: 'committed.push(...found); break' }],
    seed: 64,
  },
  {
    id: 'snapshot-unconfirmed',
    bug: 'a snapshot trusts that a paused range has not changed',
    among: 'data-scenarios',
    scenario: 'a snapshot does not use the view of a leader that was replaced',
    edits: [{ ...holder, find: '.map((hold) => hold.confirm())', replace: '.map(() => Promise.resolve())' }],
    seed: 65,
  },
]
