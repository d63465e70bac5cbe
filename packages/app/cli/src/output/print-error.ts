import { codeWord, errorCodes, toKvError } from '@base-kv/base/internal'
import { programName } from '../installation.ts'
import { escapeControls } from './escape.ts'
import { explainUnreachable } from './explain-unreachable.ts'

/** One line on standard error: `error CODE: what happened; what to do`. @returns the exit code */
export function printError(thrown: unknown): number {
  const error = explainUnreachable(toKvError(thrown))
  const hint = error.hint.replace('npx base-kv', programName)
  const text = `${error.message}; ${hint}`.replaceAll(/\s*\n\s*/g, ' ')
  process.stderr.write(`error ${codeWord(error.code)}: ${escapeControls(text)}\n`)
  if (error.code === 'InternalError' && process.env.BASE_KV_DEBUG && thrown instanceof Error) {
    process.stderr.write(`${thrown.stack}\n`)
  }
  return errorCodes[error.code].exit
}
