/** The watches that one node serves. The counts are since its start. */
export class WatchStats {
  /** Open now. */
  open = 0
  /** Calls refused because the node or a range was at its limit. Each retry of a client counts. */
  refused = 0
  /** Calls that ended with HistoryLost. */
  historyLost = 0
}
