/** A read view whose reads count as load. */
import type { Key, RangeIterator, RangeView } from '@base-kv/storage'
import type { LoadWindow } from './load-window.ts'
import type { RequestUsage } from './request-usage.ts'

export function meteredView(view: RangeView, window: LoadWindow, usage: RequestUsage): RangeView {
  const count = (key: Key, value: Uint8Array | undefined): void => {
    const bytes = key.length + (value?.length ?? 0)
    window.paged(key, bytes)
    usage.read(key, bytes)
  }
  return {
    get record() {
      return view.record
    },
    get(space, key) {
      const value = view.get(space, key)
      if (space === 'user') count(key, value)
      return value
    },
    async getMany(keys) {
      const values = await view.getMany(keys)
      for (const [at, key] of keys.entries()) count(key, values[at])
      return values
    },
    scan(space, options) {
      if (space !== 'user') return view.scan(space, options)
      usage.openedScan(options.start ?? options.end)
      return meteredIterator(view.scan(space, options), window, usage)
    },
    close: () => view.close(),
    [Symbol.asyncDispose]: () => view.close(),
  }
}

function meteredIterator(iterator: RangeIterator, window: LoadWindow, usage: RequestUsage): RangeIterator {
  return {
    async next(step) {
      const page = await iterator.next(step)
      let bytes = 0
      for (const [key, value] of page) {
        window.paged(key, key.length + value.length)
        bytes += key.length + value.length
      }
      usage.got(page.length, bytes)
      for (const pair of [page[0], page.at(-1)]) if (pair) usage.touched(pair[0])
      return page
    },
    close: () => iterator.close(),
    [Symbol.asyncDispose]: () => iterator.close(),
  }
}
