/**
 * A backup as one stream, which can be written and read without seeking: a signature, then frames. A frame is a tag (u32), a
 * length (u32) and that many bytes; numbers are little-endian. The first frame is the header and the last one the manifest,
 * so a truncated stream is never complete. The others are chunks, tagged with the index of their range in the header.
 */
import { createHash } from 'node:crypto'
import { KvError, parseRangeId } from '@base-kv/base'
import type { BackupHeader, BackupReader, BackupWriter } from './backup-medium.ts'
import { corruptBackup, formatManifest, type Manifest, parseManifest } from './manifest.ts'
import { CHUNK_BYTES_MAX, lengthOf, RangeChecker } from './range-checker.ts'

const SIGNATURE = Buffer.from('base-kv backup ')
/** The two bytes after the signature. */
const VERSION = Buffer.from('1\n')
const HEADER_TAG = 0xffff_fffe
const MANIFEST_TAG = 0xffff_ffff
const FRAME_HEAD_BYTES = 8
const SHA256_BYTES = 32

const sha256 = (bytes: Uint8Array): Buffer => createHash('sha256').update(bytes).digest()

/** @param write resolves when the destination has taken the bytes. Calls may overlap, and must keep their order. */
export function streamWriter(write: (bytes: Uint8Array) => Promise<void>): BackupWriter {
  const writeFrame = (tag: number, body: Uint8Array): Promise<void> => {
    const head = Buffer.allocUnsafe(4)
    head.writeUInt32LE(tag)
    return write(Buffer.concat([head, lengthOf(body), body]))
  }
  return {
    async begin(header) {
      const json = Buffer.from(JSON.stringify(header))
      await write(Buffer.concat([SIGNATURE, VERSION]))
      await writeFrame(HEADER_TAG, Buffer.concat([sha256(json), json]))
    },
    async writeRange(index, messages) {
      for await (const message of messages) await writeFrame(index, message)
    },
    finish: (manifest) => writeFrame(MANIFEST_TAG, Buffer.from(formatManifest(manifest))),
    discard: async () => {},
  }
}

/**
 * @param name what errors call the stream.
 * @throws KvError Corrupt, or BadConfig for a newer format
 */
export async function streamReader(input: AsyncIterable<Uint8Array>, name: string): Promise<BackupReader> {
  const frames = new Frames(input, name)
  await frames.begin()
  const { tag, body } = await frames.next()
  const json = body.subarray(SHA256_BYTES)
  if (tag !== HEADER_TAG || !sha256(json).equals(body.subarray(0, SHA256_BYTES)))
    throw corruptBackup(name, 'has a corrupt header')
  const header = JSON.parse(json.toString()) as BackupHeader
  if (!header.ranges.every(({ id }) => parseRangeId(id))) throw corruptBackup(name, 'lists an invalid range')
  const checking = <T>(check: () => T): T => {
    try {
      return check()
    } catch (thrown) {
      throw thrown instanceof KvError && thrown.code === 'Corrupt'
        ? corruptBackup(name, `is corrupt: ${thrown.message}`)
        : thrown
    }
  }
  return {
    header,
    async read(visit, progress) {
      const checkers = header.ranges.map(() => new RangeChecker())
      let frame = await frames.next()
      for (; frame.tag !== MANIFEST_TAG; frame = await frames.next()) {
        const { tag: index, body: message } = frame
        const checker = checkers[index]
        if (!checker) throw corruptBackup(name, 'has a chunk of an unknown range')
        progress(FRAME_HEAD_BYTES + message.length)
        const part = checking(() => checker.add(message))
        if (part) await visit(index, part)
      }
      const manifest = parseManifest(`the manifest of ${name}`, frame.body.toString())
      if (!isManifestOf(header, manifest)) throw corruptBackup(name, 'ends with the manifest of another backup')
      for (const [index, entry] of manifest.ranges.entries()) checking(() => checkers[index]?.verify(entry))
      await frames.end()
      return manifest
    },
  }
}

const isManifestOf = (header: BackupHeader, { takenAt, ranges }: Manifest): boolean =>
  header.takenAt === takenAt && header.ranges.map(({ id }) => id).join() === ranges.map(({ id }) => id).join()

class Frames {
  readonly #input: AsyncIterator<Uint8Array>
  readonly #name: string
  #rest: Uint8Array = new Uint8Array(0)

  constructor(input: AsyncIterable<Uint8Array>, name: string) {
    this.#input = input[Symbol.asyncIterator]()
    this.#name = name
  }

  async begin(): Promise<void> {
    const start = await this.#take(SIGNATURE.length)
    if (start.length === 0)
      throw new KvError('Corrupt', `${this.#name} is empty`, { hint: 'check the command that should have written it' })
    if (!start.equals(SIGNATURE.subarray(0, start.length))) {
      throw new KvError('Corrupt', `${this.#name} is not a backup`, {
        hint: 'if it is encrypted or compressed, pipe it through the tools that undo that; give a backup directory by its path',
      })
    }
    if (!(await this.#takeAll(VERSION.length)).equals(VERSION))
      throw new KvError('BadConfig', `${this.#name} has a newer format`, { hint: 'use the release that wrote it' })
  }

  async next(): Promise<{ readonly tag: number; readonly body: Buffer }> {
    const head = await this.#takeAll(FRAME_HEAD_BYTES)
    const length = head.readUInt32LE(4)
    if (length > CHUNK_BYTES_MAX) throw corruptBackup(this.#name, 'has a chunk with an invalid length')
    return { tag: head.readUInt32LE(), body: await this.#takeAll(length) }
  }

  async end(): Promise<void> {
    if ((await this.#take(1)).length > 0) throw corruptBackup(this.#name, 'continues after its manifest')
  }

  async #takeAll(length: number): Promise<Buffer> {
    const bytes = await this.#take(length)
    if (bytes.length < length) throw corruptBackup(this.#name, 'is truncated: this is not a complete backup')
    return bytes
  }

  /** Returns fewer bytes only at the end of the input. */
  async #take(length: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafe(length)
    for (let at = 0; at < length;) {
      if (this.#rest.length === 0) {
        const next = await this.#input.next()
        if (next.done) return bytes.subarray(0, at)
        this.#rest = next.value
      }
      const piece = this.#rest.subarray(0, length - at)
      bytes.set(piece, at)
      at += piece.length
      this.#rest = this.#rest.subarray(piece.length)
    }
    return bytes
  }
}
