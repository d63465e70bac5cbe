import { readFileSync } from 'node:fs'

/** Root of the whole machine, not only of a user namespace. */
export const isMachineRoot = (): boolean =>
  process.platform === 'linux' &&
  process.getuid?.() === 0 &&
  readFileSync('/proc/self/uid_map', 'utf8').trim().endsWith(' 4294967295')
