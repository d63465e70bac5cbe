/** Agreement on a service's first range. Start with bootstrapper.ts. */
export {
  type BootstrapResponse,
  type OutgoingRequest,
  Bootstrapper,
  type BootstrapDeps,
  type BootstrapOptions,
} from './bootstrapper.ts'
export { type Participant, isQuorum } from './quorum.ts'
export {
  type Ballot,
  type FirstRange,
  emptyAcceptorState,
  type AcceptorState,
  applyRequest,
  type BootstrapRequest,
} from './acceptor.ts'
