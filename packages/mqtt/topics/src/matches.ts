/** The reference definition of topic matching. Every search in this package must agree with it. */

/** A wildcard in the first level does not match topics that begin with `$`. */
export const isHidden = (firstLevel: string): boolean => firstLevel.startsWith('$')

/** Both arguments are lists of levels in the same encoding. */
export function matches(filter: readonly string[], topic: readonly string[]): boolean {
  const [first = ''] = topic
  if (isHidden(first) && filter[0] !== first) return false
  for (const [at, level] of filter.entries()) {
    if (level === '#') return true
    const name = topic[at]
    if (name === undefined || (level !== '+' && level !== name)) return false
  }
  return filter.length === topic.length
}
