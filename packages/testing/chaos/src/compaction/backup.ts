/** Takes a backup, verifies it and lists its keys. */
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createBackup, type Manifest, verifyBackup } from '@base-kv/backup'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcChannel } from '@base-kv/rpc'
import { snapshotFromChunks } from '@base-kv/store'
import { sharedClock } from '../shared-clock.ts'
import type { Period } from '../silence.ts'
import type { KeyState } from './model.ts'
import { decodeValue } from './values.ts'

const CUT_TIMEOUT_MS = 10_000
const LENGTH_BYTES = 4

interface BackupOptions {
  readonly directory: string
  readonly endpoints: readonly string[]
  /** The download is slowed to take at least this long, so that the nodes keep their read views open. */
  readonly stallMs: number
  readonly signal: AbortSignal
}

export interface BackupContents {
  readonly items: ReadonlyMap<string, KeyState>
  /** Contains the instant that the backup shows. */
  readonly period: Period
}

/**
 * Removes the backup afterwards.
 * @throws KvError Corrupt if it fails verification, and what `createBackup` throws
 */
export async function takeBackup({ directory, endpoints, stallMs, signal }: BackupOptions): Promise<BackupContents> {
  const fromMs = sharedClock.monotonicMs()
  let firstReadMs: number | undefined
  const stall = async (): Promise<void> => {
    firstReadMs ??= sharedClock.monotonicMs()
    await sleep(Math.max(0, firstReadMs + stallMs - sharedClock.monotonicMs()), undefined, { signal })
  }
  try {
    await createBackup(
      { directory, endpoints, timeoutMs: CUT_TIMEOUT_MS },
      { openChannel: (address) => delayStreams(openChannel(address), stall), progress: () => {}, signal },
    )
    const manifest = await verifyBackup(directory, () => {})
    // The download starts only after all views are pinned.
    const period = { fromMs, toMs: firstReadMs ?? sharedClock.monotonicMs() }
    return { items: await readItems(directory, manifest), period }
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

function delayStreams(channel: RpcChannel, delay: () => Promise<void>): RpcChannel {
  return {
    address: channel.address,
    unary: (...args) => channel.unary(...args),
    bidi: (...args) => channel.bidi(...args),
    close: () => channel.close(),
    async *serverStream(...args) {
      await delay()
      yield* channel.serverStream(...args)
    },
  }
}

async function readItems(directory: string, { ranges }: Manifest): Promise<Map<string, KeyState>> {
  const items = new Map<string, KeyState>()
  for (const { service, file } of ranges) {
    if (service !== 'kv.store') continue
    for await (const part of snapshotFromChunks(readChunks(join(directory, file)), async () => {})) {
      if (!('pairs' in part) || part.space !== 'user') continue
      for (const [key, value] of part.pairs) items.set(Buffer.from(key).toString(), decodeValue(value))
    }
  }
  return items
}

/** A range file is a sequence of chunks, each after its length. */
async function* readChunks(path: string): AsyncGenerator<v1.SnapshotChunk> {
  const bytes = await readFile(path)
  for (let offset = 0; offset < bytes.length;) {
    const start = offset + LENGTH_BYTES
    offset = start + bytes.readUInt32LE(offset)
    yield v1.SnapshotChunk.decode(bytes.subarray(start, offset))
  }
}
