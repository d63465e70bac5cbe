import { codeWord, errorCodes, forService, toKvError } from '@base-kv/base'
import { asTyped } from '../program-name.ts'
import { escapeControls } from './escape.ts'
import { explainUnreachable } from './explain-unreachable.ts'

/**
 * One line on standard error: `error CODE: what happened; what to do`.
 * @param service the value of --service, if the command has one
 * @returns the exit code
 */
export function printError(thrown: unknown, service?: unknown): number {
  const error = explainUnreachable(toKvError(thrown))
  const text = asTyped(`${error.message}; ${forService(error.hint, service)}`).replaceAll(/\s*\n\s*/g, ' ')
  process.stderr.write(`error ${codeWord(error.code)}: ${escapeControls(text)}\n`)
  if (error.code === 'InternalError' && process.env.BASE_KV_DEBUG && thrown instanceof Error) {
    process.stderr.write(`${thrown.stack}\n`)
  }
  return errorCodes[error.code].exit
}
