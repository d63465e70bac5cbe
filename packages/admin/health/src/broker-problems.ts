import type { HealthProblem } from './health-types.ts'
import { healthProblem } from './hints.ts'

/** One warning for each MQTT broker that is down. */
export const brokerProblems = (
  brokers: readonly { readonly id: string; readonly tenant: string; readonly state: string }[],
): HealthProblem[] =>
  brokers.flatMap(({ id, tenant, state }) =>
    state === 'down' ? healthProblem('BrokerDown', `MQTT broker ${id} of tenant ${tenant} is down`) : [],
  )
