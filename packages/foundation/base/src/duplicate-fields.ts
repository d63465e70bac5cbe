import { KvError } from './errors.ts'

/**
 * `JSON.parse` keeps the last of two fields with one name, which could drop a condition or a write.
 * @param json valid JSON
 * @throws KvError BadRequest
 */
export function refuseDuplicateFields(json: string): void {
  const objects: Set<string>[] = []
  const token = /["{}:]/g
  let text = ''
  for (let match = token.exec(json); match; match = token.exec(json)) {
    if (match[0] === '{') objects.push(new Set())
    else if (match[0] === '}') objects.pop()
    else if (match[0] === '"') {
      token.lastIndex = stringEnd(json, match.index)
      text = json.slice(match.index, token.lastIndex)
    } else {
      const name = JSON.parse(text) as string
      if (objects.at(-1)?.has(name))
        throw new KvError('BadRequest', `the field ${text.slice(0, 64)} appears twice`, {
          hint: 'give each field once',
        })
      objects.at(-1)?.add(name)
    }
  }
}

/** The offset after the string whose opening quote is at `start`. */
function stringEnd(json: string, start: number): number {
  for (let quote = json.indexOf('"', start + 1); ; quote = json.indexOf('"', quote + 1)) {
    let backslashes = 0
    while (json[quote - 1 - backslashes] === '\\') backslashes++
    if (backslashes % 2 === 0) return quote + 1
  }
}
