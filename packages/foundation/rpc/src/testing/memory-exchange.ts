/** In-memory servers by address, and channels to them over links that the caller supplies. */
import { KvError } from '@base-kv/base'
import type { BidiEvents, CallOptions, ClientBidi, RpcChannel } from '../channel-types.ts'
import { methodTable, type MethodTable } from '../method-table.ts'
import { MemoryCall } from './memory-call.ts'
import type { Way } from './memory-way.ts'
import { openPeerLink } from '../peer-link.ts'
import type { PeerLink, PeerLinkOptions } from '../peer-types.ts'
import { StreamChannel } from '../stream-channel.ts'
import type { ServiceTable } from '../service-table.ts'

export interface MemoryExchange {
  /** Serves at `address`, which may be any string, until closed. */
  serve(address: string, services: readonly ServiceTable[]): MemoryServer
  /** `from` names the caller. The two names select the links. */
  openChannel(from: string, to: string): RpcChannel
  openPeerLink(from: string, options: PeerLinkOptions): PeerLink
  /** Simulates a timeout: the calls in flight from `from` to `to` fail as on a broken connection. */
  giveUp(from: string, to: string): void
  /**
   * Simulates the death of the client `from`: it receives no further events, and its calls are cancelled on the
   * servers.
   */
  vanish(from: string): void
}

export interface MemoryServer {
  /** Fails the calls in flight and cancels their handlers. */
  close(): void
  /** Simulates the death of the server: only its clients are notified. */
  vanish(): void
}

interface Served {
  readonly methods: MethodTable
  readonly calls: Set<MemoryCall>
}

/** @param refuses whether `to` refuses new connections from `from` now. Those that are open continue to work. */
export function memoryExchange(
  way: (from: string, to: string) => Way,
  refuses: (from: string, to: string) => boolean = () => false,
): MemoryExchange {
  const served = new Map<string, Served>()
  const channels = new Map<string, Set<MemoryChannel>>()
  const exchange: MemoryExchange = {
    serve(address, services) {
      if (served.has(address)) throw new KvError('BadConfig', `${address} is taken`)
      const entry: Served = { methods: methodTable(services, Infinity), calls: new Set() }
      served.set(address, entry)
      const end = (notify: (call: MemoryCall) => void): void => {
        if (served.get(address) === entry) served.delete(address)
        for (const call of [...entry.calls]) notify(call)
        entry.calls.clear()
      }
      return {
        close: () => end((call) => call.serverClosed()),
        vanish: () => end((call) => call.serverVanished()),
      }
    },
    openChannel(from, to) {
      const channel = new MemoryChannel(
        to,
        way(from, to),
        way(to, from),
        (connected) => (served.get(to) === connected || !refuses(from, to) ? served.get(to) : undefined),
        () => channels.get(from)?.delete(channel),
      )
      channels.getOrInsertComputed(from, () => new Set()).add(channel)
      return channel
    },
    openPeerLink: (from, options) => openPeerLink(options, (to) => exchange.openChannel(from, to)),
    giveUp(from, to) {
      for (const channel of channels.get(from) ?? []) if (channel.address === to) channel.giveUp()
    },
    vanish(from) {
      for (const channel of channels.get(from) ?? []) channel.vanish()
      channels.delete(from)
    },
  }
  return exchange
}

/** The server that a call reaches, given the one to which its channel has a connection. */
type Connect = (connected: Served | undefined) => Served | undefined

class MemoryChannel extends StreamChannel {
  override readonly address: string
  readonly #there: Way
  readonly #back: Way
  readonly #connect: Connect
  readonly #onClose: () => void
  readonly #calls = new Set<MemoryCall>()
  #state: 'open' | 'closed' | 'gone' = 'open'
  #connected: Served | undefined

  constructor(address: string, there: Way, back: Way, connect: Connect, onClose: () => void) {
    super()
    this.address = address
    this.#there = there
    this.#back = back
    this.#connect = connect
    this.#onClose = onClose
  }

  override bidi(path: string, events: BidiEvents, options: CallOptions = {}): ClientBidi {
    const call = new MemoryCall({
      path,
      address: this.address,
      events,
      options,
      there: this.#there,
      back: this.#back,
      onDone: () => this.#calls.delete(call),
    })
    if (this.#state === 'gone') {
      call.vanish()
      return call
    }
    this.#calls.add(call)
    if (this.#state === 'closed') {
      queueMicrotask(() => call.abandon('the channel is closed'))
      return call
    }
    this.#there.carry(() => {
      const server = (this.#connected = this.#connect(this.#connected))
      if (server === undefined) return this.#back.carry(() => call.refused())
      const method = server.methods.get(path)
      if (method === undefined) {
        return this.#back.carry(() => call.answered(new KvError('Unimplemented', `this server has no method ${path}`)))
      }
      server.calls.add(call)
      call.serve(method, () => server.calls.delete(call))
    })
    return call
  }

  override close(): void {
    if (this.#state !== 'open') return
    this.#state = 'closed'
    for (const call of [...this.#calls]) call.abandon('the channel was closed')
    this.#onClose()
  }

  giveUp(): void {
    this.#connected = undefined
    for (const call of [...this.#calls]) call.abandon('nothing was heard for too long')
  }

  vanish(): void {
    this.#state = 'gone'
    for (const call of [...this.#calls]) call.vanish()
  }
}
