/**
 * Parses the configured balancers and rules, keeping their source positions. choose-balancers.ts validates them later,
 * once third-party packages are loaded.
 */
import { type Document, isMap, isScalar, isSeq, type Node, parseDocument, type Scalar } from 'yaml'
import { coerceQuantity } from '@base-kv/base'
import { isZonesRule } from '@base-kv/runtime/internal'
import { expandYaml } from './expand-yaml.ts'
import type { Origin } from './origin.ts'
import type { GivenBalancer } from './setting-spec.ts'
import { yamlText } from './yaml-text.ts'

export const isGivenBalancers = (value: unknown): value is readonly GivenBalancer[] =>
  Array.isArray(value) && value.every((one) => typeof one === 'object' && one !== null && 'rules' in one)

interface Place {
  readonly document: Document.Parsed
  at(node: Node): Origin
}

/** Accepts a map from names to rules, or a list of names. Anything else is returned as is, for validation to reject. */
export function balancersFromYaml(node: Node, { document, at }: Place): unknown {
  if (isSeq(node) && node.items.every((item): item is Scalar => isScalar(item) && typeof item.value === 'string')) {
    return node.items.map((item) => ({ name: String(item.value), origin: at(item), rules: [] }))
  }
  if (!isMap(node)) return node.toJS(document)
  const balancers: GivenBalancer[] = []
  for (const { key, value } of node.items as { key: Node; value: Node | null }[]) {
    const isEmpty = value === null || (isScalar(value) && value.value === null)
    if (!isScalar(key) || !(isEmpty || isMap(value))) return node.toJS(document)
    const items = isMap(value) ? (value.items as { key: Node; value: Node | null }[]) : []
    const rules = items.map((rule) => ({
      key: String(rule.key.toJS(document)),
      value: rule.value === null ? null : ruleValue(String(rule.key.toJS(document)), rule.value, document),
      origin: at(rule.value ?? rule.key),
    }))
    balancers.push({ name: String(key.value), origin: at(key), rules })
  }
  return balancers
}

/** Parses the same from one line of YAML or JSON. */
export function balancersFromText(text: string, origin: Origin): unknown {
  const document = parseDocument(text)
  if (document.errors.length > 0 || document.contents === null) return text
  expandYaml(document, () => origin)
  return balancersFromYaml(document.contents, { document, at: () => origin })
}

function ruleValue(name: string, node: Node, document: Document): unknown {
  if (!isZonesRule(name)) return coerceQuantity(name, node.toJS(document))
  return isSeq(node) ? node.items.map((item) => yamlText(item, document)) : yamlText(node, document)
}
