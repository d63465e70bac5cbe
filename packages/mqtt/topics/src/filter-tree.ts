/** A trie of filters, for finding those that match a topic. */
import { isHidden } from './matches.ts'
import { levelsOf, type PathText } from './path-text.ts'

class Branch<T> {
  readonly children = new Map<string, Branch<T>>()
  readonly values = new Set<T>()
}

export class FilterTree<T> {
  readonly #root = new Branch<T>()

  add(filter: PathText, value: T): void {
    let branch = this.#root
    for (const level of levelsOf(filter)) {
      let child = branch.children.get(level)
      if (child === undefined) branch.children.set(level, (child = new Branch()))
      branch = child
    }
    branch.values.add(value)
  }

  delete(filter: PathText, value: T): void {
    const path: { readonly parent: Branch<T>; readonly level: string; readonly child: Branch<T> }[] = []
    let branch = this.#root
    for (const level of levelsOf(filter)) {
      const child = branch.children.get(level)
      if (child === undefined) return
      path.push({ parent: branch, level, child })
      branch = child
    }
    branch.values.delete(value)
    for (const { parent, level, child } of path.reverse()) {
      if (child.values.size > 0 || child.children.size > 0) return
      parent.children.delete(level)
    }
  }

  /** The distinct values of all filters that match the topic. */
  matching(topic: PathText): Set<T> {
    const found = new Set<T>()
    const levels = levelsOf(topic)
    const take = ({ values }: Branch<T>): void => values.forEach((value) => found.add(value))
    let branches = [this.#root]
    for (const [depth, level] of levels.entries()) {
      const isWild = depth > 0 || !isHidden(level)
      const next: Branch<T>[] = []
      for (const { children } of branches) {
        const all = isWild && children.get('#')
        const any = isWild && children.get('+')
        const named = children.get(level)
        if (all) take(all)
        if (any) next.push(any)
        if (named) next.push(named)
      }
      branches = next
    }
    for (const branch of branches) {
      take(branch)
      // A trailing # also matches its parent level.
      const all = branch.children.get('#')
      if (all) take(all)
    }
    return found
  }
}
