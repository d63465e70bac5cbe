/** The released API of this package. The list does not grow. */
export { type ChosenBalancers, type NodeDeps, type TlsPaths } from './internal.ts'
// prettier-ignore
export {
  allowedText, configError, defaultText, environmentName, environmentNames, fileFault, type GivenBalancer,
  type LoadOptions, loadSettings, openLog, processLimits, realClock, realRandom, realTimers, schema, serviceSections,
  type Settings, type SettingSpec, type SettingType, VERSION, watchCertificate,
} from '@base-kv/config/internal'
// prettier-ignore
export {
  checkNode, chooseBalancers, effectiveSettings, type Knob, type KnobType, loadNodeConfig, type NodeConfig,
  type NodeDoors, type NodeIoDeps, restoreNode, type RunningNode, runNode, startNode, watchFiles,
} from './released.ts'
