/**
 * A trie of topics. It finds the topics that a filter matches, and the next filter in key order that could match any topic.
 *
 * The number of filters that match a topic is exponential in its levels. They are never enumerated: `next` descends only where
 * filters are stored.
 */
import { isHidden } from './matches.ts'
import { levelsOf, pathOfLevels, type PathText } from './path-text.ts'
import type { Walk } from './skip-scan.ts'

class Branch<T> {
  readonly children = new Map<string, Branch<T>>()
  topic: { value: T } | null = null
}

export class TopicTree<T> implements Walk {
  readonly end = null
  readonly isDense = false
  readonly #root = new Branch<T>()
  #size = 0

  get size(): number {
    return this.#size
  }

  get start(): PathText | null {
    return this.next(pathOfLevels(['']))
  }

  set(topic: PathText, value: T): void {
    let branch = this.#root
    for (const level of levelsOf(topic)) {
      let child = branch.children.get(level)
      if (child === undefined) branch.children.set(level, (child = new Branch()))
      branch = child
    }
    if (branch.topic === null) this.#size++
    branch.topic = { value }
  }

  delete(topic: PathText): void {
    const path: { readonly branch: Branch<T>; readonly level: string }[] = []
    let branch = this.#root
    for (const level of levelsOf(topic)) {
      const child = branch.children.get(level)
      if (child === undefined) return
      path.push({ branch, level })
      branch = child
    }
    if (branch.topic === null) return
    branch.topic = null
    this.#size--
    for (const { branch: parent, level } of path.reverse()) {
      const child = parent.children.get(level)
      if (child === undefined || child.topic !== null || child.children.size > 0) return
      parent.children.delete(level)
    }
  }

  /** The values of the topics that the filter matches. */
  *takenBy(filter: PathText): Generator<T, void, undefined> {
    let branches: Branch<T>[] = [this.#root]
    for (const [depth, level] of levelsOf(filter).entries()) {
      if (level === '#') {
        if (depth > 0) yield* topicsAt(branches)
        for (const child of childrenOf(branches, '+', depth)) yield* allTopics(child)
        return
      }
      branches = childrenOf(branches, level, depth)
      if (branches.length === 0) return
    }
    yield* topicsAt(branches)
  }

  /** The first filter at or after `from` that matches one of the topics. */
  next(from: PathText): PathText | null {
    const found = ceiling([this.#root], levelsOf(from), 0)
    return found && pathOfLevels(found)
  }
}

/** The remaining levels of the first filter at or after `from` that matches a topic below these branches. */
function ceiling<T>(branches: readonly Branch<T>[], from: readonly string[], depth: number): string[] | null {
  const wanted = from[depth]
  if (wanted === undefined) return first(branches, depth)
  // A filter that ends here sorts before `from`, which has more levels.
  for (let level = nextLevel(branches, wanted, depth, true); level !== null;) {
    const children = childrenOf(branches, level, depth)
    const rest =
      level === '#'
        ? level === wanted && from.length > depth + 1
          ? null
          : []
        : level === wanted
          ? ceiling(children, from, depth + 1)
          : first(children, depth + 1)
    if (rest !== null) return [level, ...rest]
    level = nextLevel(branches, level, depth, false)
  }
  return null
}

function first<T>(branches: readonly Branch<T>[], depth: number): string[] {
  const levels: string[] = []
  for (
    let at = branches;
    !at.some(({ topic }) => topic !== null);
    at = childrenOf(at, levels.at(-1) as string, depth++)
  ) {
    const level = nextLevel(at, '', depth, true)
    // Each branch leads to a topic.
    if (level === null) break
    levels.push(level)
    if (level === '#') break
  }
  return levels
}

/** The least level at or after `from` with which a matching filter can continue. */
function nextLevel<T>(branches: readonly Branch<T>[], from: string, depth: number, inclusive: boolean): string | null {
  let least: string | null = null
  const offer = (level: string): void => {
    if (level < from || (level === from && !inclusive)) return
    if (least === null || level < least) least = level
  }
  let hasOpen = depth > 0
  let hasOpenChild = false
  for (const { children } of branches) {
    for (const level of children.keys()) {
      offer(level)
      if (depth > 0 || !isHidden(level)) hasOpen = hasOpenChild = true
    }
  }
  if (hasOpen) offer('#')
  if (hasOpenChild) offer('+')
  return least
}

function childrenOf<T>(branches: readonly Branch<T>[], level: string, depth: number): Branch<T>[] {
  if (level !== '+') return branches.flatMap(({ children }) => children.get(level) ?? [])
  return branches.flatMap(({ children }) =>
    [...children].flatMap(([name, child]) => (depth === 0 && isHidden(name) ? [] : child)),
  )
}

function* topicsAt<T>(branches: readonly Branch<T>[]): Generator<T, void, undefined> {
  for (const { topic } of branches) if (topic !== null) yield topic.value
}

function* allTopics<T>(branch: Branch<T>): Generator<T, void, undefined> {
  if (branch.topic !== null) yield branch.topic.value
  for (const child of branch.children.values()) yield* allTopics(child)
}
