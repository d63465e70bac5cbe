/**
 * What a node uses of the real machine beside time and chance: its disk and its network. Nothing above them knows that
 * they are real, so that a simulator runs the whole node over its own.
 */
import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { startAdminServer } from '@base-kv/http'
import { type DatagramsOpener, type DurableFile, openDatagrams } from '@base-kv/overlay'
import { type ChannelOpener, openChannel, startRpcServer } from '@base-kv/rpc'
import { durableFile, openStorage } from '@base-kv/storage'
import { clientLimits, processLimits } from './process-limits.ts'

export interface NodeDoors {
  readonly openStorage: typeof openStorage
  /** A small file. */
  readonly keptFile: (path: string) => DurableFile
  readonly openChannel: ChannelOpener
  readonly openDatagrams: DatagramsOpener
  readonly startRpcServer: typeof startRpcServer
  readonly startAdminServer: typeof startAdminServer
}

export const realNodeDoors: NodeDoors = {
  openStorage,
  keptFile(path) {
    const file = durableFile(path)
    return {
      ...file,
      async write(text) {
        await mkdir(dirname(path), { recursive: true })
        await file.write(text)
      },
    }
  },
  openChannel,
  openDatagrams,
  startRpcServer: (options) => startRpcServer({ limits: clientLimits(processLimits()).rpc, ...options }),
  startAdminServer: (options, deps) =>
    startAdminServer({ connectionsMax: clientLimits(processLimits()).adminConnectionsMax, ...options }, deps),
}
