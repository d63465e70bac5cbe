/** A DNS cache, so that sending a datagram to a name does not need a lookup each time. */
import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'

const FRESH_MS = 30_000
const FAILED_MS = 2_000
const NAMES_MAX = 4_096

export interface Resolved {
  readonly ip: string
  readonly port: number
}

/** `host:port`, IPv6 hosts in brackets. */
export function splitAddress(address: string): { readonly host: string; readonly port: number } {
  const at = address.lastIndexOf(':')
  return { host: address.slice(0, at).replace(/^\[|\]$/g, ''), port: Number(address.slice(at + 1)) }
}

const joinAddress = (ip: string, port: number): string => (ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`)

export class HostNames {
  readonly #known = new Map<string, { readonly ips: readonly string[]; readonly untilMs: number }>()
  readonly #resolving = new Set<string>()
  readonly #nowMs: () => number

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /**
   * One cached address of each IP version, because the host may listen on either. A missing or old entry is resolved in the
   * background.
   */
  now(address: string): Resolved[] {
    const { host, port } = splitAddress(address)
    if (isIP(host)) return [{ ip: host, port }]
    const known = this.#known.get(host)
    if (!known || known.untilMs < this.#nowMs()) void this.#resolve(host)
    return [4, 6].flatMap((family) => known?.ips.find((ip) => isIP(ip) === family) ?? []).map((ip) => ({ ip, port }))
  }

  /** Resolves a cached name again in the background. */
  refresh(address: string): void {
    const { host } = splitAddress(address)
    if (this.#known.has(host)) void this.#resolve(host)
  }

  /** Resolves a name again and returns all its addresses, or none if that fails. */
  async all(address: string): Promise<string[]> {
    const { host, port } = splitAddress(address)
    if (isIP(host)) return [address]
    return (await this.#resolve(host)).map((ip) => joinAddress(ip, port))
  }

  async #resolve(host: string): Promise<readonly string[]> {
    const known = this.#known.get(host)
    if (this.#resolving.has(host)) return known?.ips ?? []
    this.#resolving.add(host)
    try {
      const ips = (await lookup(host, { all: true })).map(({ address }) => address)
      if (this.#known.size >= NAMES_MAX) this.#known.clear()
      this.#known.set(host, { ips, untilMs: this.#nowMs() + FRESH_MS })
      return ips
    } catch {
      // Keep the old addresses, which may still be valid, and retry soon.
      this.#known.set(host, { ips: known?.ips ?? [], untilMs: this.#nowMs() + FAILED_MS })
      return []
    } finally {
      this.#resolving.delete(host)
    }
  }
}
