/** A node's disk and network dependencies. The simulator runs whole nodes by replacing them. */
import { mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { clientLimits, processLimits } from '@base-kv/process'
import { startAdminServer } from '@base-kv/http'
import { type DatagramsOpener, type DurableFile, openDatagrams } from '@base-kv/overlay'
import { type ChannelOpener, openChannel, startRpcServer } from '@base-kv/rpc'
import { durableFile, openStorage, poolReads, type ReadQueueStatus } from '@base-kv/storage'

export interface NodeIoDeps {
  readonly openStorage: typeof openStorage
  /** The queue in which those storages read. */
  readonly poolReads: ReadQueueStatus
  /** Opens a small, atomically replaced file. */
  readonly keptFile: (path: string) => DurableFile
  readonly openChannel: ChannelOpener
  readonly openDatagrams: DatagramsOpener
  readonly startRpcServer: typeof startRpcServer
  readonly startAdminServer: typeof startAdminServer
}

export const realNodeIo: NodeIoDeps = {
  openStorage,
  poolReads,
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
  startRpcServer: (options) =>
    startRpcServer({ ...options, limits: { ...clientLimits(processLimits()).rpc, ...options.limits } }),
  startAdminServer: (options, deps) =>
    startAdminServer({ connectionsMax: clientLimits(processLimits()).adminConnectionsMax, ...options }, deps),
}
