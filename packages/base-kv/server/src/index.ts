/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  AdmissionControl, Answers, Blocked, CONSISTENCIES, type Coordinator, type Deadline, defaultGatewayOptions,
  describeStores, type Directory, executeCommand, forwardService, Gateway, type GatewayOptions, type GatewayReply,
  type GatewayRequest, idleAnswers, type KnownStore, NodePeers, type NodePeersOptions, type OperationCounts,
  type OperationForwarder, PEER_PROTOCOL_VERSION, SpansRanges, storeFromWire, storeService,
} from './internal.ts'
export { type CarriedOut, carryOut, Intake } from './released.ts'
