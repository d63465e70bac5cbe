import type { v1 } from '@base-kv/protocol'

/**
 * A broker stores an empty session for a clean connection, to record which connection owns the client ID.
 * This expiry interval marks such a session, and removes it if its broker crashes.
 */
export const CLEAN_EXPIRY_SECONDS = 3_601

export const isCleanSession = (session: v1.Session.$Properties): boolean =>
  session.expirySeconds === CLEAN_EXPIRY_SECONDS && !session.subscriptions
