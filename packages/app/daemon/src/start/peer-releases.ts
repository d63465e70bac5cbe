/**
 * Refuses a rolling restart from a release that this one cannot run beside. The peer handshake names no release, and opening
 * the stores would already raise their feature level, so the node asks before it changes anything.
 */
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { MEMBERS_FILE, type MembersState, parseState } from '@base-kv/identity'
import { v1 } from '@base-kv/protocol'
import type { NodeContext } from './context.ts'

const PEER_VERSION_MIN = '0.8.0'
/** Only an address that drops packets delays the start this long. */
const TIMEOUT_MS = 2_000

/**
 * Asks only once for each data directory, so that later starts do not wait for any peer.
 * @throws KvError BadConfig
 */
export async function refuseOldPeers(node: NodeContext): Promise<void> {
  const remembered = await readMembers(node)
  if (remembered?.hasCheckedPeers) return
  // The seeds stand in for the members of an empty node, and of a directory of 0.1.0, which recorded none.
  const seeds = node.hasNoFormerPeers ? [] : node.config.cluster.seeds
  const addresses = new Set([...(remembered?.members ?? []).map(({ address }) => address), ...seeds])
  const stores = await Promise.all([...addresses].map((address) => liveStoresAt(address, node)))
  const old = new Set(
    stores.flat().flatMap(({ node: name, version }) => (version && isTooOld(version) ? `${name}` : [])),
  )
  if (old.size === 0) return
  throw new KvError(
    'BadConfig',
    `cannot start beside nodes that run a release before ${PEER_VERSION_MIN}: ${[...old].sort().join(', ')}; nothing was changed`,
    {
      hint: `stop all nodes and brokers, and then start them with this release; or first upgrade one node at a time to ${PEER_VERSION_MIN}; see docs/upgrade.md`,
    },
  )
}

/** Null if there is no readable file. `NodeIdentity` reports that later. */
async function readMembers({ io, config }: NodeContext): Promise<MembersState | null> {
  try {
    return parseState((await io.keptFile(join(config.dataDir, MEMBERS_FILE)).read()) ?? '')
  } catch {
    return null
  }
}

/** The running stores that the node at `address` knows; none if it does not answer. */
async function liveStoresAt(address: string, node: NodeContext): Promise<v1.StoreDescriptor.$Properties[]> {
  const channel = node.openChannel(address, node.tlsOption)
  try {
    const reply = await channel.unary('/basekv.v1.Cluster/Landscape', new Uint8Array(0), { deadlineMs: TIMEOUT_MS })
    return v1.LandscapeReply.decode(reply).stores.flatMap(({ live, descriptor }) => (live && descriptor) || [])
  } catch {
    return []
  } finally {
    channel.close()
  }
}

const isTooOld = (version: string): boolean => version.localeCompare(PEER_VERSION_MIN, 'en', { numeric: true }) < 0
