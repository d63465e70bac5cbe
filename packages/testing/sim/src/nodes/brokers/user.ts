/** A sequential user of an MQTT service, with a model of the expected state. */
import { type Clock, KvError, type Random, toKvError } from '@base-kv/base'
import type { BrokerState } from '@base-kv/state-client'
import type { PathText } from '@base-kv/topics'

export interface UserDeps {
  readonly state: BrokerState
  readonly random: Random
  readonly clock: Clock
  wait(ms: number): Promise<void>
  /** Node clocks jump by hours, so lifetimes cannot be predicted. */
  readonly areClocksSet: boolean
}

export interface User {
  /**
   * Performs one operation and compares the service with the model.
   * @throws KvError
   * @throws Mismatch
   */
  step(): Promise<void>
}

/** Creates a user, and gives the location of its keys, where ranges are split. */
export interface UserKind {
  readonly paths: readonly PathText[]
  make(tenant: string, deps: UserDeps): User
}

/** A long lifetime outlasts the run. A short one has expired once `outlive` returns. */
const LONG_SECONDS = 36_000
const SHORT_SECONDS = 2
/** The maximum offset between two nodes' clocks. */
const CLOCKS_DIFFER_MS = 2_100

/** A uniformly chosen lifetime; 0 for none. */
export const someLife = ({ random, areClocksSet }: UserDeps): number =>
  areClocksSet ? 0 : one(random, [0, LONG_SECONDS, SHORT_SECONDS])

export const isShort = (seconds: number): boolean => seconds === SHORT_SECONDS

/** The expiry time for a lifetime that starts now; 0 for none. */
export const endOf = (seconds: number, { clock }: UserDeps): number =>
  seconds && Math.floor(clock.wallMs()) + seconds * 1_000

/** A message as it is compared. A read must report its expiry time, from which a broker computes the remaining interval. */
export const describeLife = (message: unknown, expires: boolean): string =>
  `${String(message)}${expires ? ' (expires)' : ''}`

/** Waits until every short lifetime has expired on every node's clock. */
export const outlive = ({ wait }: UserDeps): Promise<void> => wait(SHORT_SECONDS * 1_000 + CLOCKS_DIFFER_MS)

/** The service disagrees with the model. */
export class Mismatch extends Error {}

export function mustBe(what: string, found: readonly unknown[], wanted: readonly unknown[]): void {
  if (found.join('\n') === wanted.join('\n')) return
  throw new Mismatch(`${what} is [${found.join(', ')}], but should be [${wanted.join(', ')}]`)
}

/** For a request that may span ranges: if one range rejects it, others may already have applied their part. */
export async function inAnyRanges<Reply>(call: Promise<Reply>): Promise<Reply> {
  try {
    return await call
  } catch (thrown) {
    throw new KvError('OutcomeUnknown', toKvError(thrown).message)
  }
}

export const one = <T>(random: Random, of: readonly T[]): T => of[random.below(of.length)] as T
