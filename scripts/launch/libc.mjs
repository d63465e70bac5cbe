// @ts-check
import { readFileSync } from 'node:fs'

/**
 * Whether the running Node.js uses musl, as on Alpine. The locked Linux binaries need glibc, but npm installs them there too.
 * `process.report` would also tell, but takes tens of milliseconds of every command.
 *
 * @returns {boolean}
 */
export function usesMusl() {
  try {
    return readFileSync('/proc/self/maps', 'latin1').includes('/ld-musl-')
  } catch {
    return false
  }
}
