import { assert, limits } from '@base-kv/base'

/** Fixed limits of the three MQTT services. Their table in docs/limits.md is generated from this. */
export const stateLimits = {
  /** Enough for a UUID with a prefix. */
  tenantBytesMax: 128,
  /** Maximum size of a client ID, receiver or group name, and of a route's options. */
  nameBytesMax: 1_024,
  /** In one command, or one page. */
  itemsMax: 1_000,
  /**
   * Bytes that one insert writes to queues, counting every copy. A request contains each message once for all its targets, so
   * the request limit alone would allow thousands of times as much.
   */
  insertBytesMax: 8 * 1024 * 1024,
  /** The fixed cost of each copy against `insertBytesMax`. */
  copyBytes: 4 * 1024,
  /** Topics per match request. */
  topicsMax: 100,
  /** Lifetime of the tombstone of a route or session, which keeps a delayed request from restoring it. */
  rememberedMs: 3_600_000,
  /** Tombstones per group. Every change rewrites the group's record. */
  groupRemovalsMax: 200,
} as const

assert(
  limits.requestBytesMax + stateLimits.itemsMax * stateLimits.copyBytes <= stateLimits.insertBytesMax,
  'one client can be given all messages of a largest request',
)
