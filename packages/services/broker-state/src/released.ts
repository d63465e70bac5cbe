import type { v1 } from '@base-kv/protocol/internal'
import { isUnsupported } from './inboxes.ts'
import { routesOfSession as routesOf } from './session-routes.ts'
import {
  currentIncarnation,
  Incarnations,
  INCARNATIONS_PER_MS,
  memberRoute as routeOf,
  type Membership,
} from './shared-topic.ts'

const ofProcess = new Incarnations()

/** A member's route, with an incarnation that supersedes all earlier changes. */
export const memberRoute = (member: Membership): v1.Route.$Properties => routeOf(member, ofProcess)
/** The routes to remove when a session is deleted. Call it before deleting the session. */
export const routesOfSession = (client: string, found: v1.GetSessionReply.$Properties): v1.Route.$Properties[] =>
  routesOf(client, found, ofProcess)

/** @deprecated Use `isUnsupported`. */
export const needsLevel2 = isUnsupported
/** @deprecated Use `INCARNATIONS_PER_MS`. */
export const STAMPS_A_MS = INCARNATIONS_PER_MS
/** @deprecated Use `currentIncarnation`. */
export const stampOfNow = currentIncarnation
