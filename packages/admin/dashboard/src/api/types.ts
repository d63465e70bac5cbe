/** Names for the parts of the balancer responses that the page shows. */
import type { AdminResponses } from '@base-kv/http'

export type Balancer = AdminResponses['GET /store/balancers'][number]
export type BalancerState = AdminResponses['GET /store/balancer'][string][string]
export type Explanation = AdminResponses['GET /store/balancer/why']['ranges'][number]['balancers'][number]
export type Projection = AdminResponses['POST /store/balancer/what-if']
export type NodeLoad = Projection['nodes'][number]
export type LoggedDecision = AdminResponses['GET /store/balancer/log'][number]
export type Command = NonNullable<LoggedDecision['command']>
export type Decision = Pick<LoggedDecision, 'balancer' | 'reason'> & Partial<Pick<LoggedDecision, 'command'>>
export type DecisionHistory = AdminResponses['GET /store/history/decisions']
