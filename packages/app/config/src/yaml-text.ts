import { type Document, isNode, isScalar } from 'yaml'

/** Where text is expected, a number or boolean is taken as written: `01` and `1.10` keep their zeros. */
export function yamlText(node: unknown, document: Document): unknown {
  if (isScalar(node) && (typeof node.value === 'number' || typeof node.value === 'boolean')) return node.source
  return isNode(node) ? node.toJS(document) : null
}
