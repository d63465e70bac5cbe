/** Flow control for one follower: a ring buffer of the last index and size of each append in flight, oldest first. */
export class Inflight {
  private readonly countMax: number
  private readonly bytesMax: number
  private readonly lasts: number[] = []
  private readonly sizes: number[] = []
  private head = 0
  private bytes = 0
  /** Invariant: count <= countMax; `bytes` is the sum of the sizes in the window. */
  count = 0

  constructor(countMax: number, bytesMax: number) {
    this.countMax = countMax
    this.bytesMax = bytesMax
  }

  /** An empty window is never full, so an append of any size can be sent. */
  get full(): boolean {
    return this.count >= this.countMax || (this.count > 0 && this.bytes >= this.bytesMax)
  }

  add(last: number, bytes: number): void {
    const slot = (this.head + this.count) % this.countMax
    this.lasts[slot] = last
    this.sizes[slot] = bytes
    this.bytes += bytes
    this.count++
  }

  /** Releases the appends acknowledged up to and including `index`. */
  free(index: number): void {
    while (this.count > 0 && (this.lasts[this.head] as number) <= index) {
      this.bytes -= this.sizes[this.head] as number
      this.head = (this.head + 1) % this.countMax
      this.count--
    }
  }

  clear(): void {
    this.count = 0
    this.bytes = 0
  }
}
