import type { HostId } from '@base-kv/base'
import type { Member } from './member.ts'

export type MemberEvent =
  /** A member is new, or its state, incarnation or address changed. */
  | { readonly kind: 'member'; readonly member: Member; readonly before: Member | undefined }
  /** An application message. */
  | { readonly kind: 'user'; readonly from: HostId; readonly bytes: Uint8Array }
  /** Peers have marked this process as left because another has its address. They ignore its updates from now on. */
  | { readonly kind: 'superseded' }
  /** The node at `address` refuses to sync. */
  | { readonly kind: 'refused'; readonly address: string; readonly reason: string }
  /** The departure has been gossiped, so the process may exit. */
  | { readonly kind: 'leaveSpread' }

/** The I/O that the caller must perform. */
export interface SwimOutput {
  /** Datagrams to send. */
  readonly packets: { readonly to: string; readonly bytes: Uint8Array }[]
  /** Probes to make over the reliable channel. Pass the responding host to `probed`. */
  readonly probes: { readonly id: number; readonly address: string; readonly timeoutMs: number }[]
  /** Push/pull syncs to make over the reliable channel. Pass the outcome to `syncAnswered`. */
  readonly syncs: { readonly id: number; readonly address: string; readonly state: Uint8Array }[]
  readonly events: MemberEvent[]
}

export const emptyOutput = (): SwimOutput => ({ packets: [], probes: [], syncs: [], events: [] })
