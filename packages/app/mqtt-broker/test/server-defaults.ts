import type { Permissions, ServerEvents } from '../src/server/server-types.ts'

export const allowEverything = (): Permissions => ({
  authenticate: async () => {},
  mayPublish: () => true,
  maySubscribe: () => true,
  mayReceive: () => true,
  principalOf: () => undefined,
  rightsOf: () => null,
  rulesVersion: () => 0,
  rulesDigest: () => undefined,
  onRulesChanged() {},
})

export const ignoreEvents = (): ServerEvents => ({
  connectArrived() {},
  connackSent() {},
  disconnected() {},
  denied() {},
  filterRefused() {},
  overflowed() {},
  skipped() {},
  published() {},
  delivered() {},
  connectionFailed() {},
  callFailed() {},
  discarded() {},
})
