/** Bytes of gossip since the process started, excluding transport headers. */
export class Traffic {
  sentBytes = 0
  receivedBytes = 0

  /** Counts one call, on either side. */
  exchanged(sent: Uint8Array, received: Uint8Array): void {
    this.sentBytes += sent.length
    this.receivedBytes += received.length
  }
}
