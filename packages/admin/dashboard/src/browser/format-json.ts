const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:]+/g

export function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}

/** Only an object or array counts, because a number such as `1` is rarely meant as JSON. */
export const isJsonDocument = (text: string): boolean => /^\s*[{[]/.test(text) && isJson(text)

/**
 * Indents a JSON object or array. It changes only the white space between tokens: parsing and printing would round
 * large numbers, drop duplicate keys and reorder numeric ones.
 *
 * @param charsMax it stops after the token that exceeds this, because deep nesting multiplies the length
 * @returns undefined for any other text
 */
export function formatJson(text: string, charsMax: number): string | undefined {
  if (!isJsonDocument(text)) return undefined
  let formatted = ''
  let depth = 0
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
