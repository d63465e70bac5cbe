/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  AdmissionControl, Answers, Blocked, CONSISTENCIES, type Coordinator, type Deadline, defaultGatewayOptions,
  describeStores, type Directory, executeCommand, forwardService, type GatewayOptions, type GatewayReply,
  type GatewayRequest, idleAnswers, type KnownStore, NodePeers, type NodePeersOptions, type OperationCounts,
  PEER_PROTOCOL_VERSION, SpansRanges, storeFromWire, storeService,
} from './internal.ts'
export { type CarriedOut, carryOut, Gateway, Intake, type OperationForwarder } from './released.ts'
