/** One direction of a connection. It delivers in order, on a later event-loop tick. */
export interface Way {
  /** @param bytes the size of the message, if it has a payload */
  carry(deliver: () => void, bytes?: number): void
}

/** Queues deliveries while it is partitioned. */
export class PartitionableWay implements Way {
  #cut = false
  #held: (() => void)[] = []
  #scheduled = false

  carry(deliver: () => void): void {
    this.#held.push(deliver)
    this.#schedule()
  }

  cut(): void {
    this.#cut = true
  }

  heal(): void {
    this.#cut = false
    this.#schedule()
  }

  #schedule(): void {
    if (this.#scheduled || this.#cut || this.#held.length === 0) return
    this.#scheduled = true
    setImmediate(() => {
      this.#scheduled = false
      const held = this.#held
      this.#held = []
      while (!this.#cut) {
        const deliver = held.shift()
        if (deliver === undefined) break
        deliver()
      }
      this.#held = [...held, ...this.#held]
      this.#schedule()
    })
  }
}
