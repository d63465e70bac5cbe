/** Asks the ranges that hold leases whether they have ended. An ended lease never returns, because revisions only rise. */
import { v1 } from '@base-kv/protocol'
import { byRange, type Caller, retryLater } from '../caller.ts'
import { KvQuery } from '../kv-commands.ts'
import { byKey } from '../spans.ts'
import { type KeyAt, keyAtToWire } from '../state/entry.ts'

const LEASES_PER_QUERY = 1024
const REPEATED_WAIT_MS = 100

const leaseName = ({ key, revision }: KeyAt): string => `${revision}:${key}`

/**
 * Asks one range after another; see `byRange`.
 * @param isRepeated the caller will ask again, so neither a leader nor a locked key is worth waiting for
 * @throws KvError
 */
export async function endedLeases(
  caller: Caller,
  leases: readonly KeyAt[],
  isRepeated = false,
  consistency = v1.Consistency.LINEARIZABLE,
): Promise<KeyAt[]> {
  const rest = [...new Map(leases.map((lease) => [leaseName(lease), lease])).values()].sort(byKey)
  const found: KeyAt[] = []
  for (let first = rest[0]; first; first = rest[0]) {
    const keys = rest.slice(0, LEASES_PER_QUERY).map(keyAtToWire)
    const body = v1.LeasePoll.encode({ keys, skipLocked: isRepeated }).finish()
    const { ended } = v1.LeaseStates.decode(
      await caller.read(first.key, KvQuery.leases, body, isRepeated ? REPEATED_WAIT_MS : 0, consistency),
    )
    found.push(...rest.splice(0, ended.length).filter((_, index) => ended[index]))
  }
  return found
}

/**
 * Asks all ranges at once, and calls `answered` for each. An unreachable lease counts as alive.
 * @param leads whether this node leads a key's range. It then reads its own replica first, which lets the range hibernate.
 */
export async function pollLeases(
  caller: Caller,
  leases: readonly KeyAt[],
  answered: (asked: readonly KeyAt[], ended: readonly KeyAt[]) => void,
  leads?: (key: string) => boolean,
): Promise<void> {
  const poll = async (asked: readonly KeyAt[]): Promise<KeyAt[]> => {
    // A stale read cannot prove an end, because the replica may not have applied the lease yet.
    const suspects = leads?.(asked[0]?.key ?? '') ? await endedLeases(caller, asked, true, v1.Consistency.STALE) : asked
    return endedLeases(caller, suspects, true)
  }
  await Promise.all(
    byRange(caller, leases, ({ key }) => key).map(async (asked) =>
      answered(asked, (await poll(asked).catch(retryLater)) ?? []),
    ),
  )
}
