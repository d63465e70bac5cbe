import { allPages, type Page } from '@base-kv/state-client'

/** The size of each page, up to the last non-empty one. */
export async function pageSizes<Reply extends Page>(
  ask: (from: Uint8Array) => Promise<Reply>,
  itemsOf: (reply: Reply) => readonly unknown[] | null | undefined,
): Promise<number[]> {
  const sizes: number[] = []
  for await (const page of allPages(ask)) sizes.push(itemsOf(page)?.length ?? 0)
  while (sizes.at(-1) === 0) sizes.pop()
  return sizes
}
