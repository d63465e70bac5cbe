/**
 * The two ends of a TCP connection in simulated time. Unlike `stream.duplexPair`, it has a send buffer: writes are
 * coalesced, and what was written before `destroy` still arrives.
 */
import { Duplex } from 'node:stream'
import { currentSimulation } from '../../../testing/sim/src/scripted/simulation.ts'

const LATENCY_MS_MAX = 0.5

class SimSocket extends Duplex {
  peer!: SimSocket
  /** Null is the end of the stream. */
  readonly #inFlight: (Buffer | null)[] = []
  #hasEnded = false
  /** Set while the reader applies backpressure. */
  #writeDone: (() => void) | null = null

  constructor() {
    super({ allowHalfOpen: false })
  }

  override _read(): void {
    const done = this.peer.#writeDone
    this.peer.#writeDone = null
    done?.()
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#send(chunk)
    if (this.peer.readableFlowing === false && this.peer.listenerCount('data') > 0) this.#writeDone = done
    else done()
  }

  override _final(done: () => void): void {
    this.#send(null)
    done()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#send(null)
    done(error)
  }

  #send(chunk: Buffer | null): void {
    if (this.#hasEnded) return
    this.#hasEnded = chunk === null
    if (this.#inFlight.push(chunk) > 1) return
    const { random, timers } = currentSimulation().guest
    timers.after(random.between(0, LATENCY_MS_MAX), () => this.#deliver())
  }

  #deliver(): void {
    const chunks = this.#inFlight.splice(0)
    if (this.peer.destroyed) return
    this.peer.push(Buffer.concat(chunks.filter((chunk) => chunk !== null)))
    if (chunks.at(-1) !== null) return
    this.peer.push(null)
    // As net.Socket does, so that a paused stream ends too.
    this.peer.read(0)
  }
}

export function socketPair(): [Duplex, Duplex] {
  const [one, other] = [new SimSocket(), new SimSocket()]
  one.peer = other
  other.peer = one
  return [one, other]
}
