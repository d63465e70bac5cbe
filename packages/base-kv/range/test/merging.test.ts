import { describe, expect, test } from '@jest/globals'
import { logIndex, rangeId, silentLog, storeId, type Term } from '@base-kv/base'
import { initialConfig, type RaftMachine } from '@base-kv/raft'
import { RangeCommand } from '../src/log/command-batch.ts'
import type { MergeMessage } from '../src/merge/merge-message.ts'
import { MergeMessageKind } from '../src/merge/merge-message.ts'
import { frozen } from '../src/merge/merge-apply.ts'
import { MergeCoordinator } from '../src/merge/merge-coordinator.ts'
import type { Done } from '../src/write/proposals.ts'
import { firstState, type ReplicatedState } from '../src/range-state.ts'

const [LEFT, RIGHT] = [rangeId(1n, 1n), rangeId(1n, 2n)]
const STORE = storeId('00000000-0000-4000-8000-000000000001')
const config = initialConfig([STORE])
const ver = { high: 3, low: 7 }
const freeze = { left: LEFT, task: logIndex(20), ver }
const thaw: MergeMessage = {
  kind: MergeMessageKind.thaw,
  from: LEFT,
  task: freeze.task,
  ver,
  at: { index: logIndex(0), term: 0 as Term },
  durable: false,
}

/** The leader of a right range, with what it has applied so far. */
class Mergee {
  readonly proposed: { readonly kind: number; readonly done: Done }[] = []
  readonly sent: MergeMessageKind[] = []
  readonly merging: MergeCoordinator
  state: ReplicatedState

  constructor(applied: { readonly high: number; readonly low: number }) {
    this.state = { ...firstState(config), confirmed: true, ver: applied }
    const status = { config, progress: [], stableIndex: logIndex(0), transferTarget: null }
    const raft = { role: 'leader', term: 1, wake: () => {}, status: () => status } as unknown as RaftMachine
    const mergee = this
    this.merging = new MergeCoordinator({
      id: RIGHT,
      aliveMs: 500,
      raft,
      logger: silentLog,
      nowMs: () => 0,
      get state() {
        return mergee.state
      },
      proposeRangeCommand: (kind: number, _body: Uint8Array, done: Done) => void this.proposed.push({ kind, done }),
      host: { sendMergeMessage: (_to: unknown, _stores: unknown, { kind }: MergeMessage) => void this.sent.push(kind) },
    } as never)
  }
}

describe('the right range, notified that the merge was cancelled,', () => {
  test('replies that it is free if its version shows that it can never be frozen', () => {
    const mergee = new Mergee({ high: 4, low: 0 })
    mergee.merging.receive(thaw, STORE)
    expect([mergee.sent, mergee.proposed]).toEqual([[MergeMessageKind.thawed], []])
  })

  test('does not reply until its leader reaches the version of the freeze, which may be in the log', () => {
    const mergee = new Mergee({ high: 3, low: 6 })
    mergee.merging.receive(thaw, STORE)
    // The left range would forget the merge, and this one would never be thawed.
    expect([mergee.sent, mergee.proposed]).toEqual([[], []])

    const at = { index: logIndex(9), term: 1 as Term }
    mergee.state = frozen(RIGHT, { ...mergee.state, ver }, freeze, at) as ReplicatedState
    expect(mergee.state.state).toBe('WaitingForMerge')
    mergee.merging.receive(thaw, STORE)
    expect(mergee.proposed.map(({ kind }) => kind)).toEqual([RangeCommand.thaw])
    mergee.proposed[0]?.done(null, new Uint8Array(0))
    expect(mergee.sent).toEqual([MergeMessageKind.thawed])
  })
})
