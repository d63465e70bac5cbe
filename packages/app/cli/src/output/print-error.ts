import { codeWord, errorCodes, toKvError } from '@base-kv/base'
import { escapeControls } from './escape.ts'

/** One line on standard error: `error CODE: what happened; what to do`. @returns the exit code */
export function printError(thrown: unknown): number {
  const error = toKvError(thrown)
  const text = `${error.message}; ${error.hint}`.replaceAll(/\s*\n\s*/g, ' ')
  process.stderr.write(`error ${codeWord(error.code)}: ${escapeControls(text)}\n`)
  if (error.code === 'InternalError' && process.env.BASE_KV_DEBUG && thrown instanceof Error) {
    process.stderr.write(`${thrown.stack}\n`)
  }
  return errorCodes[error.code].exit
}
