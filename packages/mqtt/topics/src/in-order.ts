/** Runs searches concurrently and yields their results in sequence. */
import type { Search } from './skip-scan.ts'

/** Prefetches the first batch of every search. */
export async function* inOrder(searches: readonly Search[]): Search {
  const begun = searches.map((search) => ({ search, first: search.next() }))
  // An early failure would be an unhandled rejection until it is awaited, and would end the process.
  for (const { first } of begun) first.catch(() => {})
  try {
    for (const { search, first } of begun) {
      const { done, value } = await first
      if (done) continue
      yield value
      yield* search
    }
  } finally {
    // A consumer that stops early leaves searches with open iterators.
    await Promise.allSettled(searches.map((search) => search.return()))
  }
}
