/**
 * Resolves aliases and merge keys (`<<`) in a YAML syntax tree. The yaml package does so only while converting to plain values,
 * which loses the line and column that configuration errors report.
 */
import { type Document, isAlias, isMap, isNode, isScalar, isSeq, type Node, type Pair, type YAMLMap } from 'yaml'
import { configError, type Origin } from './origin.ts'

/** Nested aliases grow exponentially, so the number of nodes after expansion is bounded. */
const EXPANDED_NODES_MAX = 10_000

/**
 * Changes `document` in place.
 * @param at the position of an offset in its source
 * @throws KvError BadConfig
 */
export function expandYaml(document: Document, at: (offset: number) => Origin): void {
  /** `size` is null while the anchored node is still being expanded. */
  const anchors = new Map<string, { readonly node: Node; size: number | null }>()
  let total = 0

  function expand(node: unknown): unknown {
    if (isAlias(node)) {
      const { source } = node
      const anchor = anchors.get(source)
      if (anchor === undefined || anchor.size === null) {
        throw configError(
          at(node.range?.[0] ?? 0),
          `*${source} refers to &${source}, ${anchor ? 'which contains it' : 'which is not defined earlier'}`,
          `put quotes around "*${source}" if it is meant as text`,
        )
      }
      total += anchor.size
      if (total <= EXPANDED_NODES_MAX) return anchor.node
      throw configError(at(0), 'YAML aliases expand to too much data', 'replace the aliases with their values')
    }
    if (!isNode(node)) return node
    const anchor = { node, size: null as number | null }
    if (node.anchor !== undefined) anchors.set(node.anchor, anchor)
    const before = total++
    if (isSeq(node)) node.items = node.items.map(expand)
    if (isMap(node)) {
      for (const pair of node.items) Object.assign(pair, { key: expand(pair.key), value: expand(pair.value) })
      merge(node, at)
    }
    anchor.size = total - before
    return node
  }

  expand(document.contents)
}

/** A map's own keys take precedence over merged ones, and earlier sources over later ones. */
function merge(map: YAMLMap, at: (offset: number) => Origin): void {
  const merges = map.items.filter(isMergeKey)
  map.items = map.items.filter((pair) => !isMergeKey(pair))
  for (const { key, value } of merges) {
    for (const source of isSeq(value) ? value.items : [value]) {
      if (!isMap(source)) {
        const origin = at((key as Node).range?.[0] ?? 0)
        throw configError(origin, 'a merge key requires a map or a list of maps', 'write <<: *name or <<: [*a, *b]')
      }
      map.items = map.items.concat(source.items.filter((pair) => !map.has(pair.key)))
    }
  }
}

const isMergeKey = ({ key }: Pair): boolean => isScalar(key) && key.type === 'PLAIN' && key.source === '<<'
