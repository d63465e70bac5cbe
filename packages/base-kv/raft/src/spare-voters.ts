/**
 * A voter is spare if the leader's latest commit did not need it. The driver may delay its appends briefly to batch
 * them, since the other voters will probably form the next quorum too. If they do not, the delayed voter completes that
 * quorum and stops being spare.
 */
import type { LeaderState } from './core.ts'
import { type Message, MessageType } from './types.ts'

export function noteCommitQuorum({ voters }: LeaderState, index: number): void {
  for (const peer of voters) peer.isSpare = peer.match < index
}

export function isForSpareVoter(leading: LeaderState, { type, to }: Message): boolean {
  if (type !== MessageType.append || leading.transfer || leading.nextVoters.length > 0) return false
  const peer = leading.peers.get(to.store)
  return peer !== undefined && peer.voter && peer.isSpare && peer.state === 'replicate'
}
