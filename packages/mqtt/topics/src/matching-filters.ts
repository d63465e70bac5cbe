import { isHidden } from './matches.ts'
import { LEVEL_SEPARATOR, levelsOf, PATH_END, type PathText } from './path-text.ts'

/** All possible filters that match a topic, unordered, or null if there are more than `most`. Each level doubles their number. */
export function matchingFilters(topic: PathText, most: number): PathText[] | null {
  const found: PathText[] = []
  // The matching filter prefixes up to the current level.
  let begun = ['']
  for (const [depth, level] of levelsOf(topic).entries()) {
    const names = depth === 0 && isHidden(level) ? [level] : ['+', level]
    if (names.length > 1) for (const text of begun) found.push(`${text}#${PATH_END}`)
    if (found.length + names.length * begun.length > most) return null
    begun = begun.flatMap((text) => names.map((name) => text + name + LEVEL_SEPARATOR))
  }
  // A trailing # also matches its parent level.
  for (const text of begun) found.push(text.slice(0, -LEVEL_SEPARATOR.length) + PATH_END, `${text}#${PATH_END}`)
  return found.length > most ? null : found
}
