/** The identity file of a store directory. */
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { KvError, storeId, type Clock, type StoreId } from '@base-kv/base'
import { newerFormat } from './byte-codec.ts'
import { readIfThere, writeDurably } from './durable-file.ts'
import type { StoreIdentity } from './ports.ts'

export const FORMAT_VERSION = 1
/** The lowest format of a store whose Raft log is on LevelDB. A release that knows only journals refuses it. */
const LEVELDB_LOG_FORMAT = 3
/** From this format on, the key order of a store has been repaired (raw/key-order-repair.ts). */
export const REPAIRED_FORMAT = 4
/** Every store is raised to this feature level when it opens. Its ranges follow through their logs. */
export const OPENING_LEVEL = 5
/** The format of a store at feature level 5, which 0.8.0 can open. */
const OPENING_FORMAT = 6
/** The format of a store at feature level 6. */
const LATEST_FORMAT = 7
const FILE = 'identity.json'

export function newIdentity(cluster: string, clock: Clock): StoreIdentity {
  const created = new Date(clock.wallMs()).toISOString()
  const identity = { store: storeId(randomUUID()), cluster, formatVersion: FORMAT_VERSION, created }
  return withLevelDbLog(identity)
}

export const withLevelDbLog = (identity: StoreIdentity): StoreIdentity => ({
  ...identity,
  formatVersion: Math.max(identity.formatVersion, LEVELDB_LOG_FORMAT),
  logEngine: 'leveldb',
})

export const missingIdentity = (): KvError =>
  new KvError('Corrupt', 'a store has ranges but no identity.json', {
    hint: "restore the file, or move that store's directory out of `stores`: the node then creates a new store",
  })

/**
 * @returns undefined for a new folder.
 * @throws KvError BadConfig (another cluster, newer format), Corrupt
 */
export async function readIdentity(directory: string, cluster: string): Promise<StoreIdentity | undefined> {
  const text = await readIfThere(join(directory, FILE))
  if (text === undefined) return undefined
  const identity = parseIdentity(join(directory, FILE), text)
  if (identity.formatVersion > LATEST_FORMAT) {
    throw newerFormat(`data directory ${directory}`, identity.formatVersion, LATEST_FORMAT)
  }
  if (identity.cluster !== cluster) {
    throw new KvError(
      'BadConfig',
      `data directory ${directory} belongs to cluster "${identity.cluster}", not "${cluster}"`,
      {
        hint: 'correct cluster.name, or use another data directory',
      },
    )
  }
  return identity
}

/**
 * @returns undefined for a new folder.
 * @throws KvError Corrupt
 */
export async function readStoreId(directory: string): Promise<StoreId | undefined> {
  const text = await readIfThere(join(directory, FILE))
  return text === undefined ? undefined : parseIdentity(join(directory, FILE), text).store
}

/** Also sets the format, which is the only field that makes a release without that level refuse the store. */
export const withLevel = (identity: StoreIdentity, level: number): StoreIdentity => ({
  ...identity,
  formatVersion: level > OPENING_LEVEL ? LATEST_FORMAT : OPENING_FORMAT,
  level,
})

export function writeIdentity(directory: string, identity: StoreIdentity): Promise<void> {
  return writeDurably(join(directory, FILE), `${JSON.stringify(identity, null, 2)}\n`)
}

function parseIdentity(path: string, text: string): StoreIdentity {
  try {
    const { store, cluster, formatVersion, created, logEngine, level } = JSON.parse(text) as Record<string, unknown>
    if (typeof cluster === 'string' && typeof created === 'string' && Number.isSafeInteger(formatVersion)) {
      const engine = logEngine === 'leveldb' ? ({ logEngine } as const) : {}
      return {
        store: storeId(String(store)),
        cluster,
        formatVersion: formatVersion as number,
        created,
        ...engine,
        ...(typeof level === 'number' ? { level } : {}),
      }
    }
  } catch {
    // Falls through: not JSON, or no store id.
  }
  throw new KvError('Corrupt', `${path} is not readable as a store identity`, {
    hint: 'the directory is corrupt: move it away, and the node will join as a new store',
  })
}
