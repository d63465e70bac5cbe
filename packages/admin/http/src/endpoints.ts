import type { Static } from '@sinclair/typebox'
import { balancerEndpoints } from './balancer-endpoints.ts'
import { decisionEndpoints } from './decision-endpoints.ts'
import type { Endpoint } from './endpoint.ts'
import { explainEndpoints } from './explain-endpoints.ts'
import { healthEndpoints } from './health-endpoints.ts'
import { historyEndpoints } from './history-endpoints.ts'
import { landscapeEndpoints } from './landscape-endpoints.ts'
import { lifecycleEndpoints } from './lifecycle-endpoints.ts'
import { metricsEndpoint } from './metrics-endpoint.ts'
import { mqttEndpoints } from './mqtt-endpoints.ts'
import { pinEndpoints } from './pin-endpoints.ts'
import { rangeEndpoints } from './range-endpoints.ts'
import { upgradeEndpoints } from './upgrade-endpoints.ts'

const declared = [
  ...landscapeEndpoints,
  ...balancerEndpoints,
  ...decisionEndpoints,
  ...explainEndpoints,
  ...pinEndpoints,
  ...historyEndpoints,
  ...rangeEndpoints,
  ...lifecycleEndpoints,
  ...upgradeEndpoints,
  ...mqttEndpoints,
  ...healthEndpoints,
  metricsEndpoint,
]

/** The administrative routes. The server adds GET /openapi.json, the dashboard's routes and those in keys/. */
export const endpoints: readonly Endpoint[] = declared

/** The response of each route, such as `GET /stores`, by its schema. */
export type AdminResponses = {
  [One in (typeof declared)[number] as `${One['method']} ${One['path']}`]: Static<One['answers']>
}
