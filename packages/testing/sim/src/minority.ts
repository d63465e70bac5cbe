import type { Config, Member } from '@base-kv/raft'
import { quorumOf } from './raft/members.ts'

/** Takes candidates in order, skipping each one whose loss would leave some configuration without a quorum. */
export function largestMinority<T>(
  candidates: readonly T[],
  configs: readonly Config[],
  hosts: (candidate: T, member: Member) => boolean,
): T[] {
  const down: T[] = []
  for (const candidate of candidates) {
    const isUp = (member: Member): boolean => ![...down, candidate].some((one) => hosts(one, member))
    if (configs.every((config) => quorumOf(config, isUp))) down.push(candidate)
  }
  return down
}
