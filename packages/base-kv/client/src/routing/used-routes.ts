/**
 * With many ranges, a client refreshes only the routes that it uses: unknown ones, and recently used ones, which can
 * change unnoticed because nodes forward operations.
 */
import type { Route } from '@base-kv/landscape'

/** Keys per refresh. A key that does not fit is added again on its next use. */
const keysMax = 256

export class UsedRoutes {
  #keys = new Map<string, Uint8Array>()

  /** Records an operation on `key`, with its route if one is known. */
  add(key: Uint8Array, route: Route | undefined): void {
    if (this.#keys.size >= keysMax) return
    const name = route?.rangeId ?? Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1')
    if (!this.#keys.has(name)) this.#keys.set(name, route?.boundary.start ?? key)
  }

  take(): Uint8Array[] {
    const keys = [...this.#keys.values()]
    this.#keys.clear()
    return keys
  }
}
