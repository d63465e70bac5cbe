/** The fields of the balancer responses that the page uses. GET /openapi.json has the full schemas. */

export type Command = { readonly range: string } & (
  | { readonly kind: 'changeReplicas'; readonly voters: string[]; readonly learners: string[] }
  | { readonly kind: 'transferLeader'; readonly target: string }
  | { readonly kind: 'split'; readonly key: string }
  | { readonly kind: 'merge' }
)

export interface Decision {
  /** Class name. */
  readonly balancer: string
  readonly reason: string
  readonly command?: Command | null
}

export type LoggedDecision = Decision & { readonly at: string; readonly what: string }

export interface DecisionHistory {
  readonly decisions: readonly LoggedDecision[]
  readonly unanswered: readonly string[]
}

export interface Explanation extends Decision {
  readonly shortName: string
  readonly status: 'move' | 'ok' | 'waiting' | 'blocked' | 'disabled' | 'suspended'
  readonly rule: string | null
  readonly measured: number | null
  readonly limit: number | null
  readonly nextAttemptInMs: number | null
}

export interface Balancer {
  readonly className: string
  readonly shortName: string
  readonly rules: readonly {
    readonly key: string
    readonly default: number
    readonly defaultText?: string
    readonly about: string
  }[]
}

export interface BalancerState {
  readonly disable: boolean
  readonly loadRules: Readonly<Record<string, number>>
  readonly suspended?: string
  readonly inactiveRules?: Readonly<Record<string, { readonly value?: number; readonly reason: string }>>
  readonly conflicts?: readonly { readonly winnerName: string }[]
}

export type NodeLoad = Record<'node' | 'store', string> & Record<'leaders' | 'replicas' | 'bytes' | 'load', number>

export interface Projection {
  readonly caveats?: readonly string[]
  readonly converged: boolean
  readonly lostQuorums: readonly { readonly id: string; readonly voters: string[]; readonly liveVoters: string[] }[]
  readonly moveCount: number
  readonly bytesMoved: number
  readonly moves: readonly Decision[]
  readonly blocked: readonly Decision[]
  readonly before: readonly NodeLoad[]
  readonly nodes: readonly NodeLoad[]
}
