/**
 * The payload of a log entry: a batch of commands from any number of clients. Little-endian.
 *
 *   entry        version u8 = 2, then the commands
 *   command      kind u8, flags u8 (1 has a request ID, 2 retry, 4 keyed), length u32, optional request ID, body
 *   request ID   client's index in this entry u16, on first use its 16-byte ID, sequence u64, seen u64
 *
 * A keyed command has `keepUntilMs` in place of `seen`, which is 0.
 */
import { assert, KvError } from '@base-kv/base'
import { type Entry, EntryType } from '@base-kv/raft'
import { otherFormat } from '../format/unsupported-format.ts'
import { CLIENT_ID_BYTES, clientIdAt, type ClientId, type RequestId } from './request-id.ts'
import { readWideFrom, writeWideTo } from '../format/uint53.ts'

const VERSION = 2
const COMMAND_HEAD = 6
const REQUEST_ID_BYTES = 2 + 8 + 8
const HAS_REQUEST_ID = 1
const RETRY = 2
const KEYED = 4

/** Kinds 128 and above are applied by the range itself; lower kinds go to the coprocessor. */
export const RangeCommand = {
  confirmEpoch: 128,
  split: 129,
  prepareMerge: 130,
  freeze: 131,
  merge: 132,
  cancelMerge: 133,
  thaw: 134,
  recover: 135,
  repair: 136,
  digest: 137,
  verdict: 138,
  upgrade: 139,
} as const

/** Whether the command needs an entry to itself, so that `firstKind` identifies the entry without decoding it. */
export const needsOwnEntry = (kind: number): boolean => kind >= RangeCommand.split && kind !== RangeCommand.repair

/** The kind of the first command of an entry. */
export const firstKind = (data: Uint8Array): number | undefined => data[1]

/** Whether the entry concerns the range or its group, instead of carrying a service's commands. */
export const isControlEntry = ({ type, data }: Entry): boolean =>
  type !== EntryType.command || (firstKind(data) ?? 0) >= RangeCommand.confirmEpoch

/** The body of a range command that has its entry to itself. */
export const onlyBody = (data: Uint8Array): Uint8Array => data.subarray(1 + COMMAND_HEAD)

export interface Command {
  readonly kind: number
  readonly body: Uint8Array
  readonly requestId: RequestId | null
}

/** Bytes that a command takes in an entry, at most. */
export const commandBytes = ({ body, requestId }: Command): number =>
  COMMAND_HEAD + body.length + (requestId === null ? 0 : REQUEST_ID_BYTES + CLIENT_ID_BYTES)

const flagsOf = ({ isRetry, keepUntilMs }: RequestId): number =>
  HAS_REQUEST_ID | (isRetry ? RETRY : 0) | (keepUntilMs === undefined ? 0 : KEYED)

/** @param bytesMax the sum of `commandBytes` of the commands */
export function encodeCommands(commands: readonly Command[], bytesMax: number): Uint8Array {
  const out = Buffer.allocUnsafeSlow(1 + bytesMax)
  out[0] = VERSION
  let at = 1
  const clients = commands.length > 1 ? new Map<ClientId, number>() : null
  for (const { kind, body, requestId } of commands) {
    out[at] = kind
    out[at + 1] = requestId === null ? 0 : flagsOf(requestId)
    out.writeUInt32LE(body.length, at + 2)
    at += COMMAND_HEAD
    if (requestId !== null) {
      const known = clients?.get(requestId.client)
      at = out.writeUInt16LE(known ?? clients?.size ?? 0, at)
      if (known === undefined) {
        clients?.set(requestId.client, clients.size)
        at += out.write(requestId.client, at, CLIENT_ID_BYTES, 'latin1')
      }
      writeWideTo(out, at, requestId.sequence)
      writeWideTo(out, at + 8, requestId.keepUntilMs ?? requestId.seen)
      at += 16
    }
    out.set(body, at)
    at += body.length
  }
  assert(at <= out.length, 'the size of a command batch was counted right')
  return at === out.length ? out : out.subarray(0, at)
}

/**
 * Calls `each` per command, in order; bodies are views on `data`.
 * @param isChosen selects the commands; by default all
 * @throws KvError Corrupt, BadConfig for another version
 */
export function decodeCommands(
  data: Uint8Array,
  each: (kind: number, body: Uint8Array, requestId: RequestId | null) => void,
  isChosen?: (kind: number, bodyBytes: number) => boolean,
): void {
  if (data[0] !== VERSION) {
    throw otherFormat('a log entry', data[0] ?? 0, VERSION)
  }
  const bytes = Buffer.isBuffer(data) ? data : Buffer.from(data.buffer, data.byteOffset, data.length)
  const clients: ClientId[] = []
  let at = 1
  while (at < bytes.length) {
    if (at + COMMAND_HEAD > bytes.length) throw cutOff()
    const kind = bytes[at] as number
    const flags = bytes[at + 1] as number
    const length = bytes.readUInt32LE(at + 2)
    at += COMMAND_HEAD
    const isSkipped = isChosen?.(kind, length) === false
    let requestId: RequestId | null = null
    if (flags !== 0) {
      if (at + REQUEST_ID_BYTES > bytes.length) throw cutOff()
      const number = bytes.readUInt16LE(at)
      at += 2
      if (number === clients.length) {
        if (at + REQUEST_ID_BYTES - 2 + CLIENT_ID_BYTES > bytes.length) throw cutOff()
        clients.push(clientIdAt(bytes, at))
        at += CLIENT_ID_BYTES
      }
      const client = clients[number]
      if (client === undefined) throw new KvError('Corrupt', 'a log entry has an invalid client index')
      if (!isSkipped) {
        requestId = {
          client,
          sequence: readWideFrom(bytes, at),
          seen: readWideFrom(bytes, at + 8),
          isRetry: (flags & RETRY) !== 0,
        }
        if (flags & KEYED) requestId = { ...requestId, seen: 0, keepUntilMs: requestId.seen }
      }
      at += 16
    }
    if (at + length > bytes.length) throw cutOff()
    if (!isSkipped) each(kind, data.subarray(at, at + length), requestId)
    at += length
  }
}

const cutOff = () => new KvError('Corrupt', 'a log entry ends inside a command')
