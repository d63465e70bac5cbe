import { type KvError, limits, refuseDuplicateFields } from '@base-kv/base'
import { atPlace, type Input, invalid, quoted, RECORD_CHARS_MAX } from './record.ts'

/** Most of the input is inside strings, where a pattern advances much faster than a loop. */
const PLAIN_CHARS = /[^"\\\n]+/y
const SYNTAX_HINT = 'correct the JSON, or export the file again if it was cut off'
/**
 * A value with more commas and opening brackets is no entry of an export, so it could only be stored as JSON. One
 * that is too long for that is refused unparsed, because its parts would take many times the memory of its text.
 */
const ENTRY_PARTS_MAX = 100
const TOO_LONG_HINT = `a value can have ${limits.valueBytesCeiling} bytes; to store the members of a large object, use --from json --nested flatten, and to store the records of an array in it, import only that array with --key-field`

export type JsonObject = Readonly<Record<string, unknown>>

/**
 * Steps through JSON of any size, and holds one value in memory at a time. It finds only where a value ends; JSON.parse
 * validates and decodes it. Every method throws KvError BadRequest for invalid JSON.
 */
export class JsonCursor {
  readonly #chunks: AsyncIterator<string>
  #text = ''
  #at = 0
  #line = 1

  constructor(input: Input) {
    this.#chunks = input.text()[Symbol.asyncIterator]()
  }

  get place(): string {
    return `line ${this.#line}`
  }

  /**
   * Skips white space.
   * @returns the next character, or '' at the end
   */
  async peek(): Promise<string> {
    do {
      for (; this.#at < this.#text.length; this.#at++) {
        const char = this.#text.charAt(this.#at)
        if (char === '\n') this.#line++
        else if (char.trim() !== '') return char
      }
    } while (await this.#load())
    return ''
  }

  /** @returns the next value, and its text, in which a number has all its digits */
  async value(place: string): Promise<{ json: unknown; text: string }> {
    await this.peek()
    const text = await this.#valueText(place)
    if (text === '') throw await this.#expected('a value')
    try {
      return { json: JSON.parse(text), text }
    } catch (cause) {
      throw invalid(place, `invalid JSON: ${(cause as Error).message}`, SYNTAX_HINT)
    }
  }

  async requireObject(place: string, hint: string): Promise<void> {
    const next = await this.peek()
    if (next === '{') return
    throw invalid(place, `not a JSON object, because it ${next ? `starts with ${quoted(next)}` : 'is empty'}`, hint)
  }

  async object(place: string, hint: string): Promise<{ json: JsonObject; text: string }> {
    await this.requireObject(place, hint)
    const { json, text } = await this.value(place)
    try {
      refuseDuplicateFields(text)
    } catch (cause) {
      throw atPlace(place, cause)
    }
    return { json: json as JsonObject, text }
  }

  /** Yields the place of each item of an array. The caller reads the item. */
  async *items(): AsyncGenerator<string> {
    for await (const number of this.#list('[', ']')) yield `${this.place}, item ${number}`
  }

  /** Yields the name of each member of an object. The caller reads its value. */
  async *members(): AsyncGenerator<string> {
    for await (const _ of this.#list('{', '}')) {
      if ((await this.peek()) !== '"') throw await this.#expected('a name in double quotes')
      const { json } = await this.value(this.place)
      if (!(await this.#take(':'))) throw await this.#expected('":"')
      yield json as string
    }
  }

  /** Like `items`, for a whole input that is either one array or a sequence of values, as JSON Lines is. */
  async *records(): AsyncGenerator<string> {
    if ((await this.peek()) === '[') yield* this.items()
    else while ((await this.peek()) !== '') yield this.place
    if ((await this.peek()) !== '')
      throw invalid(this.place, 'text follows the end of the array', 'import one array at a time')
  }

  async close(): Promise<void> {
    await this.#chunks.return?.()
  }

  async *#list(open: string, close: string): AsyncGenerator<number> {
    if (!(await this.#take(open))) throw await this.#expected(`"${open}"`)
    if (await this.#take(close)) return
    let number = 1
    do {
      const { place } = this
      const next = await this.peek()
      if (next === '') throw await this.#expected('a value')
      if (next === ',') throw invalid(this.place, 'there is an extra comma', 'remove it')
      if (next === close) throw invalid(place, 'JSON does not allow a trailing comma', 'remove it')
      yield number++
    } while (await this.#take(','))
    if (!(await this.#take(close))) throw await this.#expected(`"," or "${close}"`)
  }

  async #valueText(place: string): Promise<string> {
    let found = ''
    let depth = 0
    let parts = 0
    let isInString = false
    let isEscaped = false
    do {
      const text = this.#text
      let at = this.#at
      for (; at < text.length; at++) {
        if (isInString && !isEscaped) {
          PLAIN_CHARS.lastIndex = at
          if (PLAIN_CHARS.test(text)) at = PLAIN_CHARS.lastIndex - 1
        }
        const char = text.charAt(at)
        if (isInString) {
          if (char === '\n') throw invalid(this.place, 'invalid JSON: a string is not closed', SYNTAX_HINT)
          isInString = isEscaped || char !== '"'
          isEscaped = !isEscaped && char === '\\'
        } else if (depth === 0 && ',:]} \t\r\n'.includes(char)) break
        else if (char === '"') isInString = true
        else if (char === '{' || char === '[') {
          depth++
          parts++
        } else if (char === ',') parts++
        else if (char === '}' || char === ']') depth--
        else if (char === '\n') this.#line++
      }
      found += text.slice(this.#at, at)
      this.#at = at
      if (at < text.length) return found
      if (found.length > (parts > ENTRY_PARTS_MAX ? limits.valueBytesCeiling : RECORD_CHARS_MAX))
        throw invalid(place, 'the JSON value is too long or not closed', TOO_LONG_HINT)
    } while (await this.#load())
    if (depth > 0 || isInString) throw invalid(place, 'invalid JSON: the value is not closed', SYNTAX_HINT)
    return found
  }

  async #take(char: string): Promise<boolean> {
    if ((await this.peek()) !== char) return false
    this.#at++
    return true
  }

  async #load(): Promise<boolean> {
    const next = await this.#chunks.next()
    this.#text = next.done ? '' : next.value
    this.#at = 0
    return !next.done
  }

  async #expected(what: string): Promise<KvError> {
    const next = await this.peek()
    if (next === '/' || next === '#') return invalid(this.place, 'JSON does not allow comments', 'remove the comment')
    const found = next === '' ? 'the input ends' : `found ${quoted(next)}`
    return invalid(this.place, `invalid JSON: expected ${what}, but ${found}`, SYNTAX_HINT)
  }
}
