import type { KvError } from './errors.ts'

export interface EndpointFailure {
  readonly address: string
  /** Absent until the node responds or fails. */
  readonly error?: KvError | undefined
}

/** The cause of an error that says that no node is reachable. It lets a caller explain the failure without parsing the message. */
export class EndpointFailures extends Error {
  override readonly name = 'EndpointFailures'
  readonly failures: readonly EndpointFailure[]

  constructor(failures: readonly EndpointFailure[]) {
    super('every endpoint failed')
    this.failures = failures
  }
}
