/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  cliMain, dataPath, environmentForNodes, exitCleanup, fetchView, interruption, isAlive, logPath, type NodeSurroundings,
  runCli, temporaryCluster, type TemporaryCluster,
} from './internal.ts'
export { lastWill, lookAt } from './released.ts'
