import { accessSync, constants, statSync } from 'node:fs'

/** @returns why the file cannot be read, or undefined */
export function fileFault(path: string): string | undefined {
  try {
    accessSync(path, constants.R_OK)
    return statSync(path).isFile() ? undefined : 'not a file'
  } catch (thrown) {
    const { code } = thrown as { code?: string }
    return code === 'ENOENT' ? 'no such file' : code === 'EACCES' ? 'permission denied' : `cannot be read (${code})`
  }
}
