/** One page of a list that may span ranges. */

export interface Page {
  /** Cursor for the next page; empty on the last page. */
  readonly next?: Uint8Array | null
}

/** Returns the first non-empty page at or after `from`, skipping ranges without results. */
export async function pageWithSome<Reply extends Page>(
  from: Uint8Array,
  ask: (from: Uint8Array) => Promise<Reply>,
  isEmpty: (reply: Reply) => boolean,
): Promise<Reply> {
  let reply = await ask(from)
  while (reply.next && reply.next.length > 0 && isEmpty(reply)) reply = await ask(reply.next)
  return reply
}

/** Iterates over all pages, fetching each on demand. */
export async function* allPages<Reply extends Page>(
  ask: (from: Uint8Array) => Promise<Reply>,
): AsyncGenerator<Reply, void, undefined> {
  let from: Uint8Array = new Uint8Array(0)
  do {
    const reply = await ask(from)
    yield reply
    from = reply.next ?? new Uint8Array(0)
  } while (from.length > 0)
}
