/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  allowedText, checkNode, chooseBalancers, type ChosenBalancers, configError, defaultText, effectiveSettings,
  environmentName, environmentNames, fileFault, type GivenBalancer, loadNodeConfig, type LoadOptions, loadSettings,
  type NodeConfig, type NodeDeps, openLog, processLimits, realClock, realRandom, realTimers,
  restoreNode, type RunningNode, runNode, schema, serviceSections, type Settings, type SettingSpec, type SettingType,
  startNode, type TlsPaths, VERSION, watchCertificate, watchFiles,
} from './internal.ts'
export { type Knob, type KnobType, type NodeDoors, type NodeIoDeps } from './released.ts'
