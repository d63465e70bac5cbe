/** What a check of all replicas (replica-check.ts) finds, and how it stands in the log. */
import { KvError, type LogIndex, replicaId, storeIdFromBytes, storeIdToBytes } from '@base-kv/base'
import type { Config, Member } from '@base-kv/raft'
import { otherFormat } from '../format/unsupported-format.ts'
import { readWide, writeWide } from '../format/uint53.ts'

/** What one replica says of itself. */
export interface ReplicaReport extends Member {
  /** The entry that asked. */
  readonly index: LogIndex
  /** Of all that is applied up to there; empty: it is being read. */
  readonly digest: string
  /** Of the newest entries before it; empty: they are not in the log here. */
  readonly log: string
}

/** In place of a digest: the replica found damage in itself. */
export const damagedDigest = '0'.repeat(64)

export interface Verdict {
  readonly differ: boolean
  /** Replicas that take no part any more. */
  readonly odd: readonly Member[]
}

/** `reports`: at most one a member, of one place in the log. */
export function judge({ voters, nextVoters }: Config, reports: readonly ReplicaReport[]): Verdict {
  const sound = reports.filter(({ digest }) => digest !== damagedDigest)
  const differ = reports.some(({ digest }) => digest !== sound[0]?.digest)
  if (!differ || nextVoters.length > 0) return { differ, odd: [] }
  const isMajority = (some: readonly ReplicaReport[]): boolean =>
    2 * some.filter(({ store }) => voters.some((voter) => voter.store === store)).length > voters.length
  const without = (some: readonly ReplicaReport[]) =>
    reports.filter((one) => !some.includes(one)).map(({ store, replica }) => ({ store, replica }))
  for (const { digest, log } of sound) {
    const agreed = sound.filter((one) => one.digest === digest && one.log === log)
    if (log === '' || agreed.length < 2 || !isMajority(agreed)) continue
    return { differ, odd: without(sound.filter((one) => one.digest === digest)) }
  }
  // What is damaged is wrong whatever the others hold, as long as there are enough of them.
  return { differ, odd: isMajority(sound) ? without(sound) : [] }
}

/** Why it is damaged, for good, in its own store's records. */
// Stored with corrupt replicas and matched after a restart, so the text must not change.
export const oddOneOut = 'it does not hold the same as the other replicas'

const MEMBER = 16 + 8

/** The body of RangeCommand.verdict: version u8 = 1, differ u8, then odd replicas: store id (16), replica u64; little-endian. */
export function encodeVerdict({ differ, odd }: Verdict): Uint8Array {
  const out = new Uint8Array(2 + MEMBER * odd.length)
  const view = new DataView(out.buffer)
  out[0] = 1
  out[1] = differ ? 1 : 0
  for (const [number, { store, replica }] of odd.entries()) {
    const at = 2 + MEMBER * number
    out.set(storeIdToBytes(store), at)
    writeWide(view, at + 16, replica)
  }
  return out
}

/** @throws KvError Corrupt, or BadConfig for another version */
export function decodeVerdict(body: Uint8Array): Verdict {
  if (body[0] !== 1) throw otherFormat('a consistency check result', body[0] ?? 0, 1)
  if (body.length % MEMBER !== 2) throw new KvError('Corrupt', 'cannot decode a consistency check result')
  const view = new DataView(body.buffer, body.byteOffset, body.length)
  const odd = Array.from({ length: (body.length - 2) / MEMBER }, (_, number): Member => {
    const at = 2 + MEMBER * number
    return { store: storeIdFromBytes(body.subarray(at, at + 16)), replica: replicaId(readWide(view, at + 16)) }
  })
  return { differ: body[1] === 1, odd }
}
