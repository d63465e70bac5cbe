/** The verdict of a consistency check (replica-check.ts), and its encoding in the log. */
import { KvError, type LogIndex, replicaId, storeIdFromBytes, storeIdToBytes } from '@base-kv/base'
import type { Config, Member } from '@base-kv/raft'
import type { Provenance } from '@base-kv/storage'
import { otherFormat } from '../format/unsupported-format.ts'
import { readWide, writeWide } from '../format/uint53.ts'

export interface ReplicaReport extends Member {
  /** Index of the digest entry. */
  readonly index: LogIndex
  /** Digest of the state at that index; empty while the scan runs. */
  readonly digest: string
  /** Absent means unknown. */
  readonly provenance?: Provenance | undefined
}

/** Reported instead of a digest by a replica that failed a checksum. */
export const corruptDigest = '0'.repeat(64)

export interface Verdict {
  readonly differ: boolean
  /** The replicas to take out of service. */
  readonly odd: readonly Member[]
}

/** @param reports at most one per member, all for the same index */
export function judge({ voters, nextVoters }: Config, reports: readonly ReplicaReport[]): Verdict {
  const sound = reports.filter(({ digest }) => digest !== corruptDigest)
  const differ = reports.some(({ digest }) => digest !== sound[0]?.digest)
  if (!differ || nextVoters.length > 0) return { differ, odd: [] }
  const isMajority = (some: readonly ReplicaReport[]): boolean =>
    2 * some.filter(({ store }) => voters.some((voter) => voter.store === store)).length > voters.length
  const without = (some: readonly ReplicaReport[]) =>
    reports.filter((one) => !some.includes(one)).map(({ store, replica }) => ({ store, replica }))
  const versions = [...new Set(sound.map(({ digest }) => digest))].map((digest) =>
    sound.filter((one) => one.digest === digest),
  )
  const majority = versions.find(isMajority)
  if (majority && versions.every((version) => version === majority || outweighs(majority, version)))
    return { differ, odd: without(majority) }
  // A corrupt replica is replaced even if the others disagree, provided that they are a majority.
  return { differ, odd: isMajority(sound) ? without(sound) : [] }
}

/** Whether `version` has more independent witnesses than `rival`, whatever the unknown provenances are. */
function outweighs(version: readonly ReplicaReport[], rival: readonly ReplicaReport[]): boolean {
  const known = (reports: readonly ReplicaReport[]): Provenance[] =>
    reports.flatMap(({ provenance }) => (provenance?.length ? [provenance] : []))
  return independentMin(known(version)) > independentMax(known(rival)) + rival.length - known(rival).length
}

/** At least this many provenances have no store in common. Finding the exact number takes exponential time. */
function independentMin(provenances: readonly Provenance[]): number {
  const chosen: Provenance[] = []
  for (const one of provenances.toSorted((a, b) => a.length - b.length))
    if (!chosen.some((other) => other.some((store) => one.includes(store)))) chosen.push(one)
  return chosen.length
}

/** At most this many provenances have no store in common, because those that end with the same store share it. */
const independentMax = (provenances: readonly Provenance[]): number =>
  new Set(provenances.map((one) => one.at(-1))).size

// The reason stored with a diverged replica. It is matched after a restart, so the text must not change.
export const divergedReason = 'it does not hold the same as the other replicas'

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
