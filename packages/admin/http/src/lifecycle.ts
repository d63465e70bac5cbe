import type { NodeLifecycle, RecoveryReport, RecoveryRequest } from '@base-kv/health'

/**
 * Operations on any node of the cluster, by name. Changes are idempotent, and resolve once the request is durable; the
 * cluster then completes them in the background. Methods throw KvError NotFound for an unknown name, and TryLater if a
 * change is unsafe.
 */
export interface Lifecycle {
  /** The names in a comma-separated list, or those of the nodes of such a list of machines. */
  select(selection: NodeSelection): NodeNames
  /** Several nodes are judged together. */
  drain(...nodes: NodeNames): Promise<void>
  /**
   * Also cancels a decommission.
   * @returns the progress, if the node had been declared lost, or if the cluster no longer knows it afterwards
   */
  undrain(node: string): Promise<LifecycleProgress | void>
  /** Several nodes are judged together. */
  decommission(...nodes: NodeNames): Promise<void>
  /** Lets the services that lack nodes or machines count as healthy, until they gain or lose another. @returns every accepted size */
  acceptSize(): Promise<AcceptedSize[]>
  progress(node: string): LifecycleProgress
  /** Empty if every range keeps its quorum without the node. */
  stopObstacles(node: string): Promise<string[]>
  /** As `stopObstacles`, for nodes that stop together, and with the next step if there are any. */
  checkStop(...nodes: NodeNames): Promise<StopCheck>
  /** Resolves when the ranges are recovered. */
  recover(request: RecoveryRequest): Promise<RecoveryReport>
}

export type NodeNames = readonly [string, ...string[]]
export type NodeSelection = { readonly node: string } | { readonly machine: string }

export interface LifecycleProgress {
  readonly node: string
  readonly lifecycle: NodeLifecycle
  readonly leaders: number
  readonly replicas: number
  readonly done: boolean
  /** Empty when done. */
  readonly waitingFor: string
  /** Only from `undrain`: those of the nodes that a recovery had declared lost, if there are any. */
  readonly lost?: string[]
}

export interface AcceptedSize {
  readonly service: string
  /** The names of the nodes that it has. */
  readonly nodes: string[]
  /** False if this size had been accepted before. */
  readonly changed: boolean
}

export interface StopCheck {
  readonly reasons: string[]
  readonly hint?: string
  /** The node that `hint` says to start. */
  readonly downNode?: { readonly name: string; readonly address: string }
  /** The other nodes that were counted as stopped: those of the same `node start`, and drained ones of the same machines. */
  readonly alsoStopped?: string[]
}
