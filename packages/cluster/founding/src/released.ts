import { type AcceptorState, applyRequest, type BootstrapRequest, emptyAcceptorState } from './acceptor.ts'
import type { BootstrapDeps, BootstrapOptions, BootstrapResponse, OutgoingRequest } from './bootstrapper.ts'
import { Bootstrapper } from './bootstrapper.ts'
import { isQuorum, type Participant } from './quorum.ts'

/** @deprecated Use `Bootstrapper`. */
export const Founding = Bootstrapper
/** @deprecated Use `Bootstrapper`. */
export type Founding = Bootstrapper
/** @deprecated Use `BootstrapDeps`. */
export type FoundingDeps = BootstrapDeps
/** @deprecated Use `BootstrapOptions`. */
export type FoundingOptions = BootstrapOptions
/** @deprecated Use `BootstrapRequest`. */
export type Question = BootstrapRequest
/** @deprecated Use `BootstrapResponse`. */
export type Answer = BootstrapResponse
/** @deprecated Use `OutgoingRequest`. */
export type Asked = OutgoingRequest
/** @deprecated Use `AcceptorState`. */
export type Promises = AcceptorState
/** @deprecated Use `emptyAcceptorState`. */
export const noPromises = emptyAcceptorState
/** @deprecated Use `applyRequest`. */
export const promisesAfter = applyRequest
/** @deprecated Use `Participant`. */
export type Party = Participant
/** @deprecated Use `isQuorum`. */
export const mayDecide = isQuorum
