import type { Manifest } from '@base-kv/backup/internal'
import { limits, type Timers, withMembers, type WithOptional } from '@base-kv/base/internal'
import { followFiles, type LoadOptions, type SettingSpec, type SettingType } from '@base-kv/config/internal'
import type { startAdminServer } from '@base-kv/http'
import { completeStorage, poolReads, type ReleasedStorage } from '@base-kv/storage/internal'
import type { CopyRates } from '@base-kv/store/internal'
import * as working from './internal.ts'
import type { NodeIoDeps as WorkingIoDeps } from './node-io.ts'

export interface NodeConfig extends Omit<working.NodeConfig, 'storage'> {
  readonly storage: WithOptional<
    working.NodeConfig['storage'],
    'diskFreePercentMin' | Exclude<keyof CopyRates, 'limitCores'>
  >
}

function completeConfig(config: NodeConfig): working.NodeConfig {
  const { diskFreePercentMin = limits.diskFreePercentMin } = config.storage
  const { copyBytesPerSecond = 0, repairBytesPerSecond = 0, scanBytesPerSecond = 0 } = config.storage
  const added = { diskFreePercentMin, copyBytesPerSecond, repairBytesPerSecond, scanBytesPerSecond }
  return { ...config, storage: { ...config.storage, ...added } }
}

const acceptingReleasedConfig =
  <Rest extends unknown[], Result>(call: (config: working.NodeConfig, ...rest: Rest) => Result) =>
  (config: NodeConfig, ...rest: Rest): Result =>
    call(completeConfig(config), ...rest)

export const loadNodeConfig: (options: LoadOptions) => NodeConfig = working.loadNodeConfig
export const checkNode = acceptingReleasedConfig(working.checkNode)
export const chooseBalancers = acceptingReleasedConfig(working.chooseBalancers)
export const runNode = acceptingReleasedConfig(working.runNode)
export const effectiveSettings = acceptingReleasedConfig(working.effectiveSettings)

type RestoreArguments = Parameters<typeof working.restoreNode>
export const restoreNode = (
  source: RestoreArguments[0],
  config: NodeConfig,
  progress: RestoreArguments[2],
  cluster?: RestoreArguments[3],
): Promise<Manifest> => working.restoreNode(source, completeConfig(config), progress, cluster)

export interface NodeIoDeps extends Omit<WorkingIoDeps, 'poolReads' | 'openStorage'> {
  readonly openStorage: (...args: Parameters<WorkingIoDeps['openStorage']>) => Promise<ReleasedStorage>
  readonly startAdminServer: typeof startAdminServer
}

const completeIo = (io: NodeIoDeps): WorkingIoDeps =>
  withMembers<WorkingIoDeps>(
    io,
    { poolReads },
    { openStorage: async (...args) => completeStorage(await io.openStorage(...args)) },
  )

export interface RunningNode extends WithOptional<working.RunningNode, 'reload'> {}

/** @throws KvError BadConfig (port in use, data directory locked or of another cluster), Corrupt or StorageFailed */
export const startNode = (config: NodeConfig, deps: working.NodeDeps, io?: NodeIoDeps): Promise<RunningNode> =>
  working.startNode(completeConfig(config), deps, io && completeIo(io))

/** @deprecated Use `SettingSpec`. */
export type Knob = SettingSpec
/** @deprecated Use `SettingType`. */
export type KnobType = SettingType
/** @deprecated Use `NodeIoDeps`. */
export type NodeDoors = NodeIoDeps

/**
 * Calls `reload` once after starting, and again whenever the files have changed.
 * @returns stops watching
 */
export function watchFiles(paths: readonly string[], timers: Timers, reload: () => Promise<void>): () => void {
  const files = followFiles(paths, timers, async () => {
    await reload()
    return true
  })
  return () => files.stop()
}
