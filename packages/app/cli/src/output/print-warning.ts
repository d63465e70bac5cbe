import { asTyped } from '../program-name.ts'
import { escapeControls } from './escape.ts'

/** Writes one line to standard error. */
export function printWarning(message: string): void {
  process.stderr.write(`warning: ${escapeControls(asTyped(message))}\n`)
}
