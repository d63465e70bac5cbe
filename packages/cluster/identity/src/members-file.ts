/** The durable record of a node's own starts and of the stores it has met. */
import { emptyLineage, type Lineage } from './lineage.ts'

/** Name within the data directory. */
export const MEMBERS_FILE = 'members.json'

const VERSION = 1

/** A store of another node. */
export interface MemberStore {
  readonly id: string
  readonly service: string
  readonly node: string
  readonly address: string
  /** The `node.machine` of its node, which gossip forgets once the node is down. Absent until gossip has shown it. */
  readonly machine?: string | undefined
  /** Empty until the store belongs to an epoch. */
  readonly epoch: string
  /** The run last admitted for this store. Null if that process announced no lineage. */
  readonly lastRun: Lineage | null
}

/** Why this data directory must not serve again. It applies while any of `stores` is in the directory. */
export interface Fence {
  readonly stores: readonly string[]
  readonly message: string
  readonly hint: string
  /** For a second cluster: what the original lacks, and the address of its member that found this node. */
  readonly notice?: { readonly report: string; readonly member: string }
}

export interface MembersState {
  lineage: Lineage
  /** Advertised address of the latest run. */
  address: string | null
  /** The cluster's epoch by service, as learned from members or chosen by a restore. */
  epochs: Record<string, string>
  members: MemberStore[]
  /** Removed nodes, oldest first. One that is still a seed may come back empty and bootstrap. */
  former: Pick<MemberStore, 'node' | 'address'>[]
  fence: Fence | null
  /** Stores built from a backup. They replace the old cluster on purpose, and never yield to it. */
  restored?: readonly string[]
  /** A start has checked the releases of the other nodes. Releases up to 0.8.0 do not record this. */
  hasCheckedPeers?: true
}

export const emptyState = (): MembersState => ({
  lineage: emptyLineage,
  address: null,
  epochs: {},
  members: [],
  former: [],
  fence: null,
})

export const formatState = (state: MembersState): string => `${JSON.stringify({ version: VERSION, ...state })}\n`

/**
 * The file of a data directory whose `stores` were just built from a backup.
 * @param epochs theirs, by service
 */
export const restoredMembersFile = (stores: readonly string[], epochs: Readonly<Record<string, string>> = {}): string =>
  formatState({ ...emptyState(), epochs, restored: stores })

export const isEpoch = (text: unknown): text is string =>
  typeof text === 'string' && /^\d{1,20}$/.test(text) && BigInt(text) < 2n ** 64n

/** @throws if the text is corrupt or has an unknown version */
export function parseState(text: string): MembersState {
  const { version, ...state } = JSON.parse(text) as MembersState & { version: number }
  if (version !== VERSION) throw new Error(`unknown version ${version}`)
  const isValid =
    isLineage(state.lineage) &&
    Array.isArray(state.restored ?? []) &&
    state.former.every(({ node }) => typeof node === 'string') &&
    Object.values(state.epochs).every(isEpoch) &&
    (state.fence === null || Array.isArray(state.fence.stores)) &&
    state.members.every(
      ({ id, service, node, address, epoch, lastRun }) =>
        [id, service, node, address, epoch].every((field) => typeof field === 'string') &&
        (lastRun === null || isLineage(lastRun)),
    )
  if (!isValid) throw new Error('a field is missing or has the wrong type')
  return state
}

const isLineage = ({ starts, runs }: Lineage): boolean => Number.isSafeInteger(starts) && Array.isArray(runs)
