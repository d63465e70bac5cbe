/** Tells which nodes have just started. Gossip announces a process before the other nodes have connected to it. */
import type { Clock, HostId } from '@base-kv/base/internal'
import type { Overlay } from '@base-kv/overlay/internal'

/** Covers a first attempt to connect that times out, and the pause before a busy node reports the second. */
const STARTING_MS = 15_000

interface StartingNodesDeps {
  readonly overlay: Pick<Overlay, 'members' | 'nodeName'>
  readonly clock: Clock
}

export class StartingNodes {
  readonly #deps: StartingNodesDeps
  readonly #ownUntilMs: number
  #untilMs: ReadonlyMap<HostId, number> = new Map()

  constructor(deps: StartingNodesDeps) {
    this.#deps = deps
    this.#ownUntilMs = deps.clock.monotonicMs() + STARTING_MS
    this.noteMembers()
  }

  noteMembers(): void {
    const nowMs = this.#deps.clock.monotonicMs()
    // To a node that is starting itself, every member is new, however long it has run.
    const ofNewMs = nowMs < this.#ownUntilMs ? nowMs : nowMs + STARTING_MS
    const [own, ...others] = this.#deps.overlay.members()
    const untilMs = new Map(others.map(({ host }) => [host, this.#untilMs.get(host) ?? ofNewMs]))
    this.#untilMs = own ? untilMs.set(own.host, this.#ownUntilMs) : untilMs
  }

  names(): Set<string> {
    this.noteMembers()
    const { overlay, clock } = this.#deps
    const running = overlay.members().filter(({ state }) => state === 'alive' || state === 'suspect')
    const starting = running.filter(({ host }) => clock.monotonicMs() < (this.#untilMs.get(host) ?? 0))
    return new Set(starting.map(({ host }) => overlay.nodeName(host)))
  }
}
