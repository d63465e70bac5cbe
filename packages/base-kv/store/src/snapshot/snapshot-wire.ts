/** The wire format of snapshot streams. Each chunk has a CRC, and the last one carries the number of pairs. */
import { crc32 } from 'node:zlib'
import { KvError, logIndex } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { SnapshotHead, SnapshotPart, SnapshotRequest } from '@base-kv/range'
import { decodeProvenance, encodeProvenance, keySpaces, packPairs, unpackPairs } from '@base-kv/storage'
import { snapshotFromWire, snapshotToWire } from '../transport/raft-wire.ts'

export function requestToWire({ indexMin, resume }: SnapshotRequest) {
  if (resume === null) return { indexMin }
  const { view, position } = resume
  return { indexMin, resumeView: view, resumeSpace: keySpaces.indexOf(position.space), resumeKey: position.key }
}

/**
 * An invalid resume position restarts the stream from the beginning.
 * @throws KvError BadRequest
 */
export function requestFromWire(request: v1.PullSnapshotRequest): SnapshotRequest {
  if (!Number.isSafeInteger(request.indexMin)) throw new KvError('BadRequest', 'the snapshot index exceeds 2^53')
  const indexMin = logIndex(request.indexMin)
  const space = keySpaces[request.resumeSpace]
  if (!request.resumeView || !space) return { indexMin, resume: null }
  return { indexMin, resume: { view: request.resumeView, position: { space, key: request.resumeKey } } }
}

export type ChunkPace = (bytes: number, isUrgent?: boolean) => Promise<void>

/** Awaits `pace` before sending each chunk. */
export async function* snapshotToChunks(
  stream: AsyncIterable<SnapshotPart>,
  pace: ChunkPace,
  isUrgent: () => boolean = () => false,
): AsyncGenerator<v1.SnapshotChunk.$Properties> {
  let total = 0
  for await (const part of stream) {
    if ('snapshot' in part) {
      yield headToChunk(part)
      continue
    }
    total += part.pairs.length
    const pairs = packPairs(part.pairs)
    const urgent = isUrgent()
    await pace(pairs.length, urgent)
    yield { pairs, crc: crc32(pairs), space: keySpaces.indexOf(part.space), ...(urgent && { urgent }) }
  }
  yield { last: true, itemsTotal: total }
}

/**
 * Awaits `pace` before decoding each chunk, so HTTP/2 flow control slows the sender.
 * @throws KvError Corrupt on a checksum or count mismatch, OutcomeUnknown if the stream ends early
 */
export async function* snapshotFromChunks(
  chunks: AsyncIterable<v1.SnapshotChunk>,
  pace: ChunkPace,
): AsyncGenerator<SnapshotPart> {
  const decoder = new ChunkDecoder()
  for await (const chunk of chunks) {
    if (!chunk.snapshot && !chunk.last) await pace(chunk.pairs.length, chunk.urgent)
    const part = decoder.decode(chunk)
    if (part === null) return
    yield part
  }
  decoder.end()
}

/** Verifies and decodes the chunks of one snapshot, in their order. */
export class ChunkDecoder {
  hasEnded = false
  #total = 0

  /**
   * @returns null for the last chunk.
   * @throws KvError Corrupt on a checksum or count mismatch
   */
  decode(chunk: v1.SnapshotChunk): SnapshotPart | null {
    if (chunk.snapshot) return headFromChunk(chunk)
    if (chunk.last) {
      if (chunk.itemsTotal !== this.#total)
        throw new KvError('Corrupt', `a snapshot has ${this.#total} pairs instead of ${chunk.itemsTotal}`)
      this.hasEnded = true
      return null
    }
    const space = keySpaces[chunk.space]
    if (!space || crc32(chunk.pairs) !== chunk.crc) throw corruptChunk()
    const pairs = unpackPairs(chunk.pairs)
    this.#total += pairs.length
    return { space, pairs }
  }

  /** @throws KvError OutcomeUnknown unless the last chunk has arrived */
  end(): void {
    if (!this.hasEnded) throw new KvError('OutcomeUnknown', 'a snapshot ended before its last chunk')
  }
}

function headToChunk(head: SnapshotHead): v1.SnapshotChunk.$Properties {
  const { snapshot: meta, state, view, resumed, provenance } = head
  const snapshot = snapshotToWire(meta)
  return {
    snapshot,
    state,
    view,
    resumed,
    provenance: provenance ? encodeProvenance(provenance) : null,
    crc: headCrc(snapshot, state),
  }
}

function headFromChunk(chunk: v1.SnapshotChunk): SnapshotHead {
  const { state, view, resumed } = chunk
  const snapshot = chunk.snapshot ? snapshotFromWire(chunk.snapshot) : undefined
  if (!chunk.snapshot || !snapshot) throw new KvError('Corrupt', 'cannot decode the snapshot header')
  if (headCrc(chunk.snapshot, state) !== chunk.crc) throw corruptChunk()
  return { snapshot, state, view, resumed, provenance: decodeProvenance(chunk.provenance) }
}

const headCrc = ({ index, term, config }: v1.RaftSnapshot.$Properties, state: Uint8Array): number =>
  crc32(state, crc32(config ?? EMPTY, crc32(`${index}/${term}`)))

const EMPTY = new Uint8Array(0)

const corruptChunk = () => new KvError('Corrupt', 'a snapshot chunk fails its checksum')
