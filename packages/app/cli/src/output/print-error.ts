import { codeWord, errorCodes, toKvError } from '@base-kv/base/internal'
import { asTyped } from '../program-name.ts'
import { escapeControls } from './escape.ts'
import { explainUnreachable } from './explain-unreachable.ts'

/**
 * One line on standard error: `error CODE: what happened; what to do`.
 * @returns the exit code
 */
export function printError(thrown: unknown): number {
  const error = explainUnreachable(toKvError(thrown))
  const text = asTyped(`${error.message}; ${error.hint}`).replaceAll(/\s*\n\s*/g, ' ')
  process.stderr.write(`error ${codeWord(error.code)}: ${escapeControls(text)}\n`)
  if (error.code === 'InternalError' && process.env.BASE_KV_DEBUG && thrown instanceof Error) {
    process.stderr.write(`${thrown.stack}\n`)
  }
  return errorCodes[error.code].exit
}
