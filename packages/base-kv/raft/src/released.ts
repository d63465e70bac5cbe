import { fail } from '@base-kv/base/internal'
import { createRaft as createWorking } from './raft.ts'
import type { ReleasedRaftMachine } from './types.ts'

export type RaftMachine = ReleasedRaftMachine

export const createRaft = (...args: Parameters<typeof createWorking>): RaftMachine =>
  Object.assign(createWorking(...args), {
    isInOrderAppend: () => false,
    appendInOrder: () => fail('no message is an in-order append'),
  })
