/**
 * Node.js replaces each byte of an argument or variable that is not UTF-8 with U+FFFD, so that different keys or file
 * names would become one. A launcher checks before it passes them on, so this module imports only built-in ones.
 */
import { isUtf8 } from 'node:buffer'
import { readFileSync, writeSync } from 'node:fs'

const REPLACEMENT = '\ufffd'

/** Ends the process if an argument or a BASE_KV_ variable has lost bytes. It prints no value, which may be a secret. */
export function requireUtf8(args: readonly string[]): void {
  const at = args.findIndex((word) => mayHaveLostBytes(word, 'cmdline'))
  if (at >= 0) {
    fail(
      2,
      `BAD_REQUEST: argument ${at + 1} ${problem('cmdline')}; convert it with iconv, or give a key or value as hex:… or base64:…`,
    )
  }
  const name = Object.keys(process.env).find(
    (one) => one.startsWith('BASE_KV_') && mayHaveLostBytes(`${one}=${process.env[one]}`, 'environ'),
  )
  if (name !== undefined)
    fail(78, `BAD_CONFIG: the variable ${JSON.stringify(name)} ${problem('environ')}; set it to UTF-8 text`)
}

type Source = 'cmdline' | 'environ'

/** U+FFFD is also a valid character, which is accepted if the original bytes show that it was given as such. */
function mayHaveLostBytes(text: string, source: Source): boolean {
  if (!text.includes(REPLACEMENT)) return false
  const originals = originalBytes(source).filter((bytes) => bytes.toString() === text)
  return originals.length === 0 || !originals.every((bytes) => isUtf8(bytes))
}

/** Empty if they are unknown: the system has no /proc, or a package manager has already decoded them. */
function originalBytes(source: Source): Buffer[] {
  const { npm_config_user_agent: manager, npm_lifecycle_script: script } = process.env
  if (manager && (script === undefined || /\bbase-kv\b|launch\.mjs (?:start|tour)\b/.test(script))) return []
  try {
    const items = readFileSync(`/proc/self/${source}`, 'latin1').split('\0')
    return items.map((item) => Buffer.from(item, 'latin1'))
  } catch {
    return []
  }
}

const problem = (source: Source): string =>
  `is not valid UTF-8${originalBytes(source).length > 0 ? '' : ', or contains the replacement character U+FFFD'}`

function fail(exitCode: number, message: string): never {
  writeSync(2, `error ${message}\n`)
  process.exit(exitCode)
}
