/**
 * A .env file. Libraries such as dotenv skip or cut what they do not understand and report no errors, so none is used.
 * Messages never quote a value, which may be a secret.
 */
import { KvError } from '@base-kv/base'
import { refuseJoinMarks } from './joined-files.ts'
import { countLineBreaks, type Input, invalid, type Reader, textBytes } from './record.ts'

const FILE_CHARS_MAX = 4_000_000
const BLANK_OR_COMMENT = /^[^\S\n]*(?:#[^\n]*)?\n/
/** The groups are the name, a quoted value if there is one, and the rest of the line. */
const ASSIGNMENT =
  /^[^\S\n]*(?:export[ \t]+)?([\p{L}\p{M}\p{N}_./:-]+)(?<!:)[^\S\n]*=(?:[^\S\n]*('[^']*'|"[^"]*"|`[^`]*`))?([^\n]*\n)/u
/** Any backslash other than that of a line break, and the start of a Windows path such as C:\new. */
const UNCLEAR_BACKSLASH = /\\(?!n|r\\n)|^"(?:[A-Za-z]:|\.\.?|~|%\w+%)\\/
const QUOTE_HINT = 'put the exact value in single quotes, or in backticks if it contains a single quote'

export const readEnv: Reader = async function* (input, _flags, warn) {
  let text = await readAll(input)
  for (let line = 1; text !== '';) {
    const place = `line ${line}`
    refuseJoinMarks(place, text.slice(0, text.indexOf('\n')).trimStart())
    const match = BLANK_OR_COMMENT.exec(text) ?? ASSIGNMENT.exec(text)
    if (!match) {
      throw invalid(
        place,
        'expected NAME=value, with only letters, digits and _ . / : - in the name',
        'start a comment with #, and put a value of several lines in quotes',
      )
    }
    const [statement, name, inQuotes, rest = ''] = match
    text = text.slice(statement.length)
    line += countLineBreaks(statement)
    if (name === undefined) continue
    const fault = inQuotes === undefined ? faultOfUnquoted(rest) : faultOfQuoted(inQuotes, rest)
    if (fault) throw invalid(place, `the value of ${name} ${fault}`, QUOTE_HINT)
    const value = inQuotes === undefined ? rest.replace(/#.*/s, '').trim() : unquote(inQuotes)
    if (!inQuotes?.startsWith("'") && /\$[{(A-Za-z_]/.test(value))
      warn(place, 'the value is stored with its $ as written, because variables are not expanded')
    if (inQuotes?.startsWith('"') && inQuotes.includes('\\n'))
      warn(place, '\\n in double quotes is stored as a line break')
    if (inQuotes === undefined && /[;\\]$|\s\w+=/.test(value))
      warn(place, 'the value is stored as written, although a shell would read this line differently')
    yield { place, key: textBytes(place, name), value: textBytes(place, value) }
  }
}

function unquote(text: string): string {
  const inner = text.slice(1, -1)
  return text.startsWith('"') ? inner.replaceAll('\\n', '\n').replaceAll('\\r', '\r') : inner
}

function faultOfUnquoted(text: string): string | undefined {
  if (/^\s*['"`]/.test(text)) return 'has no closing quote'
  if (/^[^#]*(?<!\s)#|^\s*#\S/.test(text)) return 'has a #, which only some programs read as the start of a comment'
  if (/^[^#]*\s\\\n/.test(text)) return 'ends with a backslash, which only some programs read as a line continuation'
  return undefined
}

function faultOfQuoted(text: string, rest: string): string | undefined {
  if (text.startsWith('"') && UNCLEAR_BACKSLASH.test(text))
    return 'has a backslash in double quotes, which programs read in different ways'
  if (text.startsWith('`') && !text.includes("'")) return 'is in backticks, which a shell would run as a command'
  return BLANK_OR_COMMENT.test(rest) ? undefined : 'has no closing quote, or text after it'
}

/** @returns the text, in which every line ends with a line feed */
async function readAll(input: Input): Promise<string> {
  let text = ''
  for await (const chunk of input.text()) {
    text += chunk
    if (text.length > FILE_CHARS_MAX)
      throw new KvError('BadRequest', `the .env file has more than ${FILE_CHARS_MAX} characters`, { hint: 'split it' })
  }
  return `${text}\n`.replaceAll(/\r\n?/g, '\n')
}
