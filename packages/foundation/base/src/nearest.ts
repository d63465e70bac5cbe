import { distance as editDistance } from 'fastest-levenshtein'

/** The known word that a mistyped one most likely meant, or undefined when none is near. */
export function nearest(
  word: string,
  known: Iterable<string>,
  within = Math.max(2, Math.floor(word.length / 3)),
): string | undefined {
  const meant = word.toLowerCase()
  let best: string | undefined
  let bestDistance = within + 1
  for (const candidate of known) {
    // Each letter too many or too few is one edit.
    if (Math.abs(candidate.length - meant.length) >= bestDistance) continue
    const distance = editDistance(meant, candidate.toLowerCase())
    if (distance < bestDistance) {
      best = candidate
      bestDistance = distance
    }
  }
  return best
}
