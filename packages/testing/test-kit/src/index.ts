/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  BalancerHarness, checkLinearizability, checkScript, commandText, type CompareAndSetOperation, type DeleteOperation,
  type Disturbance, freeBasePort, freePorts, fuzz, type GetOperation, isMachineRoot, leaderCounts,
  type LinearizabilityReport, membersText, ModelCluster, modelLoad, type ModelMembers, ModelNodes, type ModelRange,
  modelStore, type ModelStore, modelStoreNumber, parseScript, poll, type PutOperation, reasonText, type RegisterClient,
  type RegisterLoad, type RegisterLoadOptions, type RegisterOperation, type RegisterValue, releasePorts, runScript,
  type Script, type ScriptBlock, type ScriptCommand, seededRandom, SeparateNetworks, spread, startRegisterLoad,
  UNKNOWN_MAX, until, VirtualTime, voterCounts, whyNoDisturbance, whyNoNetworks,
} from './internal.ts'
export { Looking } from './released.ts'
