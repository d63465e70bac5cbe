const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g

/**
 * Indents a JSON object or array. It changes only the white space between tokens: parsing and printing would round
 * large numbers, drop duplicate keys and reorder numeric ones.
 *
 * @param charsMax it stops after the token that exceeds this, because deep nesting multiplies the length
 * @returns undefined for any other text
 */
export function formatJson(text: string, charsMax: number): string | undefined {
  if (!/^\s*[{[]/.test(text)) return undefined
  try {
    JSON.parse(text)
  } catch {
    return undefined
  }
  let [formatted, depth] = ['', 0]
  const newLine = () => `\n${'  '.repeat(depth)}`
  for (const [token] of text.matchAll(TOKEN)) {
    if (formatted.length > charsMax) break
    if (token === '{' || token === '[') {
      depth++
      formatted += token + newLine()
    } else if (token === '}' || token === ']') {
      depth--
      formatted += newLine() + token
    } else if (token === ',') formatted += token + newLine()
    else if (token === ':') formatted += ': '
    else formatted += token.startsWith('"') ? token : token.replace(/\s+/, '')
  }
  return formatted
}
