/** Definitions shared by peer-link.ts and peer-service.ts. */
import { capabilities, v1 } from '@base-kv/protocol'
import type { PeerTiming } from './peer-types.ts'

export const helloPath = '/basekv.v1.Peer/Hello'
export const raftPath = '/basekv.v1.Peer/Raft'
export const controlPath = '/basekv.v1.Peer/Control'
export const probePath = '/basekv.v1.Peer/Probe'
export const pullSnapshotPath = '/basekv.v1.Peer/PullSnapshot'
/** The metadata key of the caller's HelloRequest, in base64, so that a Raft stream identifies its sender. */
export const helloMetadata = 'base-kv-hello-bin'
/**
 * The metadata key of the host ID that answered the handshake, in base64. Any other process refuses the Raft stream: after
 * a restart between the two calls, the link would stay up under the identity of a process that has ended.
 */
export const expectedHostMetadata = 'base-kv-host-bin'
/**
 * The metadata key of the ID, in base64, that ties a control stream to its Raft stream. The caller's host ID would not do, because
 * a node that has two addresses is dialled twice.
 */
export const linkIdMetadata = 'base-kv-link-bin'

/** An empty RaftFrame, used as a keepalive. */
export const emptyFrame = new Uint8Array(0)

export const slowLinkFrame: Uint8Array = v1.RaftFrame.encode({ isLinkSlow: true }).finish()

/** The callee's first frame. A caller of release 0.8.0 sends packed frames and opens a control stream only if it says so. */
export const firstFrame: Uint8Array = v1.RaftFrame.encode(capabilities.firstFrame).finish()

export const defaultTiming: PeerTiming = {
  heartbeatMs: 1000,
  silenceMs: 3000,
  redialMinMs: 100,
  redialMaxMs: 1000,
  redialSoonForMs: 5000,
  redialSoonMs: 250,
  refusedRetryMs: 5000,
}
