/**
 * What nodes and brokers announce only because those of 0.8.0 read it, during a rolling upgrade or after its rollback. This
 * release takes each of them for granted. Every row holds fields of one message.
 */
export const capabilities = {
  hello: { answersProbes: true },
  /** The callee's first frame on a Raft stream. */
  firstFrame: { readsPacked: true, servesControl: true },
  /** A node of 0.8.0 turns placement rules off if any store announces a lower version. */
  storeStatistics: { 'placement.version': 7 },
  checkReport: { hasProvenance: 1 },
  /** The heartbeat that a broker sends to the nodes. */
  brokerStatus: { answersQuestions: true },
  /** The heartbeat that a broker sends to the other brokers. */
  brokerHeartbeat: { detaches: true, handsOver: true },
} as const
