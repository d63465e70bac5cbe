/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type AcceptorState, applyRequest, type Ballot, type BootstrapDeps, type BootstrapOptions, Bootstrapper,
  type BootstrapRequest, type BootstrapResponse, emptyAcceptorState, type FirstRange, isQuorum, type OutgoingRequest,
  type Participant,
} from './internal.ts'
// prettier-ignore
export {
  type Answer, type Asked, Founding, type FoundingDeps, type FoundingOptions, mayDecide, noPromises, type Party,
  type Promises, promisesAfter, type Question,
} from './released.ts'
