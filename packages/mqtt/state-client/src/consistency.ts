import type { ServiceCall } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'

const names = {
  [v1.Consistency.LINEARIZABLE]: 'linearizable',
  [v1.Consistency.LEASE]: 'lease',
  [v1.Consistency.STALE]: 'stale',
} as const

/** Converts a request's wire consistency value to the client option. */
export const consistencyOf = (request: {
  readonly consistency?: v1.Consistency | null
}): NonNullable<ServiceCall['consistency']> => names[request.consistency ?? v1.Consistency.LINEARIZABLE]
