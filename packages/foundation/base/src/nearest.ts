import { distance as editDistance } from 'fastest-levenshtein'

/** The known word closest to a mistyped one, or undefined if none is within `within` edits. */
export function nearest(
  word: string,
  known: Iterable<string>,
  within = Math.max(2, Math.floor(word.length / 3)),
): string | undefined {
  const meant = word.toLowerCase()
  let best: string | undefined
  let bestDistance = within + 1
  for (const candidate of known) {
    // The difference in length is a lower bound on the edit distance.
    if (Math.abs(candidate.length - meant.length) >= bestDistance) continue
    const distance = editDistance(meant, candidate.toLowerCase())
    if (distance < bestDistance) {
      best = candidate
      bestDistance = distance
    }
  }
  return best
}
