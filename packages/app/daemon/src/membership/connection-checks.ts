/**
 * Opens a new connection to one member after another. An open TLS connection outlives its certificates, so without this a
 * missed renewal would show only at the next restart.
 */
import { type KvError, type Timers, toKvError } from '@base-kv/base'
import { type Overlay, PROBE_PATH } from '@base-kv/overlay'
import { isRefusal, type RpcChannel } from '@base-kv/rpc'
import type { NodePeers } from '@base-kv/server'

const INTERVAL_MS = 3_000
const ANSWER_WITHIN_MS = 3_000
/** One failure may be that of a node that has just stopped. */
const FAILURES_MIN = 2

export interface FailedConnection {
  readonly node: string
  readonly error: KvError
  /** An earlier connection to that node still works. */
  readonly isConnected: boolean
}

interface ConnectionChecksDeps {
  readonly overlay: Pick<Overlay, 'members' | 'nodeName'>
  readonly peers: Pick<NodePeers, 'known'>
  readonly timers: Timers
  openChannel(address: string): RpcChannel
  onChecked(): void
}

export class ConnectionChecks {
  readonly #deps: ConnectionChecksDeps
  /** By host. */
  #failures = new Map<string, { readonly error: KvError; readonly count: number }>()
  readonly #channels = new Set<RpcChannel>()
  #turn = 0
  #cancel: (() => void) | undefined

  constructor(deps: ConnectionChecksDeps) {
    this.#deps = deps
  }

  start(): void {
    this.#cancel = this.#deps.timers.after(INTERVAL_MS, () => void this.#check())
  }

  stop(): void {
    this.#cancel?.()
    this.#cancel = undefined
    for (const channel of this.#channels) channel.close()
  }

  failed(): FailedConnection[] {
    const { overlay, peers } = this.#deps
    return this.#others().flatMap(({ host, address }) => {
      const failure = this.#failures.get(host)
      if (!failure || failure.count < FAILURES_MIN) return []
      const isConnected = peers.known().some((peer) => peer.host === host && peer.connected)
      // Other problems already report a node that merely does not answer.
      if (!isConnected && !isRefusal(failure.error)) return []
      return { node: overlay.nodeName(host) || address, error: failure.error, isConnected }
    })
  }

  #others(): ReturnType<Overlay['members']> {
    const [, ...members] = this.#deps.overlay.members()
    return members.filter(({ state }) => state === 'alive')
  }

  async #check(): Promise<void> {
    const others = this.#others()
    const next = others[this.#turn++ % others.length]
    const due = others.filter((member) => member === next || this.#failures.has(member.host))
    const results = await Promise.all(due.map(async ({ host, address }) => ({ host, error: await this.#try(address) })))
    if (!this.#cancel) return
    const countOf = (host: string): number => (this.#failures.get(host)?.count ?? 0) + 1
    this.#failures = new Map(
      results.flatMap(({ host, error }) => (error ? [[host, { error, count: countOf(host) }]] : [])),
    )
    this.#deps.onChecked()
    this.start()
  }

  async #try(address: string): Promise<KvError | undefined> {
    const channel = this.#deps.openChannel(address)
    this.#channels.add(channel)
    try {
      await channel.unary(PROBE_PATH, new Uint8Array(0), { deadlineMs: ANSWER_WITHIN_MS })
      return undefined
    } catch (thrown) {
      const error = toKvError(thrown)
      // A slow or busy node has still accepted the connection.
      return error.code === 'Unreachable' || isRefusal(error) ? error : undefined
    } finally {
      this.#channels.delete(channel)
      channel.close()
    }
  }
}
