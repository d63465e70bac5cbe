import { fail } from '@base-kv/base/internal'
import { createRaft as createWorking } from './raft.ts'
import type { Entry, Message, RaftMachine as WorkingMachine } from './types.ts'

interface InOrderAppend {
  readonly persistId: number
  readonly response: Message
  readonly committed: readonly Entry[]
}

export interface RaftMachine extends WorkingMachine {
  /** @deprecated Always false. Pass every message to `step`. */
  isInOrderAppend(message: Message): boolean
  /** @deprecated Only allowed if `isInOrderAppend` has returned true. */
  appendInOrder(nowMs: number, message: Message): InOrderAppend
}

export const createRaft = (...args: Parameters<typeof createWorking>): RaftMachine =>
  Object.assign(createWorking(...args), {
    isInOrderAppend: () => false,
    appendInOrder: () => fail('no message is an in-order append'),
  })
