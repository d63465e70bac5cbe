/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  checkNode, chooseBalancers, type ChosenBalancers, effectiveSettings, loadNodeConfig, type NodeConfig, type NodeDeps,
  restoreNode, type RunningNode, runNode, type TlsPaths,
} from './internal.ts'
// prettier-ignore
export {
  allowedText, configError, defaultText, environmentName, environmentNames, fileFault, type GivenBalancer,
  type LoadOptions, loadSettings, openLog, processLimits, realClock, realRandom, realTimers, schema, serviceSections,
  type Settings, type SettingSpec, type SettingType, VERSION, watchCertificate,
} from '@base-kv/config/internal'
export { type Knob, type KnobType, type NodeDoors, type NodeIoDeps, startNode, watchFiles } from './released.ts'
