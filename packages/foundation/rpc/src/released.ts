import { withMembers, type WithOptional } from '@base-kv/base/internal'
import * as working from './internal.ts'

export interface PeerLinkOptions extends WithOptional<working.PeerLinkOptions, 'onGone' | 'onRoundTrip'> {}

const withListeners = (options: PeerLinkOptions): working.PeerLinkOptions =>
  withMembers<working.PeerLinkOptions>(options, { onGone() {}, onRoundTrip() {} })

export const openPeerLink = (options: PeerLinkOptions, open?: working.ChannelOpener): working.PeerLink =>
  working.openPeerLink(withListeners(options), open)

export interface MemoryExchange extends Omit<working.MemoryExchange, 'openPeerLink'> {
  openPeerLink(from: string, options: PeerLinkOptions): working.PeerLink
}
export interface MemoryNetwork extends Omit<working.MemoryNetwork, 'openPeerLink'>, MemoryExchange {}

function withReleasedLinks<Exchange extends working.MemoryExchange>(exchange: Exchange): Exchange & MemoryExchange {
  const open = exchange.openPeerLink
  return Object.assign(exchange, {
    openPeerLink: (from: string, options: PeerLinkOptions) => open(from, withListeners(options)),
  })
}

export const memoryExchange = (...args: Parameters<typeof working.memoryExchange>): MemoryExchange =>
  withReleasedLinks(working.memoryExchange(...args))
export const memoryNetwork = (): MemoryNetwork => withReleasedLinks(working.memoryNetwork())
