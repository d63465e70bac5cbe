/** Simple ways to read a slice of a view. */
import type { EngineView, IterateOptions, Pair } from './engine.ts'

export async function* pairs(view: EngineView, bounds: IterateOptions): AsyncGenerator<Pair> {
  await using iterator = view.iterate({ ...bounds, pageBytes: 1024 * 1024 })
  for (let page = await iterator.next(); page.length > 0; page = await iterator.next()) yield* page
}

export async function firstKey(view: EngineView, bounds: IterateOptions): Promise<Uint8Array | undefined> {
  await using iterator = view.iterate({ ...bounds, pagePairs: 1, keysOnly: true })
  return (await iterator.next())[0]?.[0]
}
