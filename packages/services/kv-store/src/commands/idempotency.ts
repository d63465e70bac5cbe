/** The command that deletes idempotency records. */
import { v1 } from '@base-kv/protocol'
import { replayLevels } from '@base-kv/range'
import { EMPTY, KvCommand } from '../kv-commands.ts'
import { type Command, decodes, FROM_NODE, leaderTime, withTime } from './command.ts'

export const hasIdempotencyRecords = (level: number): boolean => level >= replayLevels.idempotencyRecords

/** @param passedMs a time that the clocks of a majority of the voters have passed */
export const encodeExpiredRecords = (keys: readonly Uint8Array[], passedMs: number): Uint8Array =>
  withTime(v1.RemoveRequest.encode({ keys: keys.map((key) => ({ key })) }).finish(), passedMs)

const decode = (body: Uint8Array) => ({ keys: v1.RemoveRequest.decode(body).keys, passedMs: leaderTime(body) })

export const idempotencyCommands: readonly Command[] = [
  {
    ...FROM_NODE,
    kind: KvCommand.expireIdempotencyRecords,
    traits: ['background'],
    check: decodes(decode),
    writes: () => [],
    // A delayed command can name a record that a later write has created again, so each deadline is checked.
    apply(body, { pairs }) {
      const { keys, passedMs } = decode(body)
      for (const { key } of keys) pairs.expireIdempotencyRecord(key ?? EMPTY, passedMs)
      return EMPTY
    },
  },
]
