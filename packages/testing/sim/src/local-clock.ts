/** One machine's monotonic clock, with its own rate and origin. A change of rate never moves it backwards. */
export class LocalClock {
  private readonly world: { readonly now: number }
  private rate: number
  private anchorWorldMs: number
  private anchorLocalMs: number

  constructor(world: { readonly now: number }, rate: number, startMs: number) {
    this.world = world
    this.rate = rate
    this.anchorWorldMs = world.now
    this.anchorLocalMs = startMs
  }

  get nowMs(): number {
    return this.anchorLocalMs + (this.world.now - this.anchorWorldMs) * this.rate
  }

  /** Converts a duration on this clock to simulated time, at the current rate. */
  worldMsOf(localMs: number): number {
    return localMs / this.rate
  }

  localMsOf(worldMs: number): number {
    return worldMs * this.rate
  }

  setRate(rate: number): void {
    this.anchorLocalMs = this.nowMs
    this.anchorWorldMs = this.world.now
    this.rate = rate
  }

  /** After a restart, the clock may continue or start from a new origin. */
  restartAt(localMs: number): void {
    this.anchorLocalMs = localMs
    this.anchorWorldMs = this.world.now
  }
}
