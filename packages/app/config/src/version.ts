import { readFileSync } from 'node:fs'

/** The release version, which all package.json files share. */
export const VERSION: string = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')).version
