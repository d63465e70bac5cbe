/** Frames sent to other nodes since startup. Each costs a system call on both sides, however little it holds. */
export class FrameCounts {
  raft = 0
  /** Forwarded operations, and the replies to those of other nodes. */
  request = 0
  reply = 0
}
