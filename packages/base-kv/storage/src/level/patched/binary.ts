/** Where the patched binary is kept. Its name says what it was built from and for, so an outdated one is never loaded. */
import { existsSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, isAbsolute, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { familySync } from 'detect-libc'
import { patchDigest } from './patch.ts'

const require = createRequire(import.meta.url)
const WRITABLE_BY_OTHERS = 0o022

export interface Binary {
  readonly path: string
  /** The exports of the loaded addon. */
  readonly binding: unknown
}

/** The main file of classic-level, whose folder has the sources. */
export const classicLevelMain = (): string => require.resolve('classic-level')

/** The end of the name of an up-to-date binary, for any platform. */
export function binarySuffix(): string {
  const { version } = require('classic-level/package.json') as { version: string }
  return `-${patchDigest(version)}.node`
}

export const binaryName = (): string =>
  [process.platform, process.arch, familySync()].filter(Boolean).join('-') + binarySuffix()

/** In this package, so that a tarball carries it and every user of the installation finds it. */
export const installedFolder = (): string => fileURLToPath(new URL('../../../native', import.meta.url))

/**
 * Shared by a user's installations. Its files are executed, so it is not used if it is another user's, as it can be under `sudo`.
 * @returns null if there is none
 */
export function cacheFolder(): string | null {
  const { XDG_CACHE_HOME = '', HOME = '' } = process.env
  const caches = [XDG_CACHE_HOME, join(HOME, '.cache')].find((path) => isAbsolute(path))
  if (caches === undefined) return null
  const folder = join(caches, 'base-kv/leveldb')
  const existing = nearestExisting(folder)
  const { uid, mode } = statSync(existing)
  return uid === process.geteuid?.() && (existing !== folder || (mode & WRITABLE_BY_OTHERS) === 0) ? folder : null
}

export const nearestExisting = (path: string): string => (existsSync(path) ? path : nearestExisting(dirname(path)))

/** @throws the error of the dynamic linker */
export const loadBinary = (path: string): Binary => ({ path, binding: require(path) })

/** Loads the first binary that fits this machine. @returns null if there is none */
export function findBinary(): Binary | null {
  for (const folder of [installedFolder(), cacheFolder() ?? []].flat()) {
    try {
      return loadBinary(join(folder, binaryName()))
    } catch {
      // It is missing, or needs newer system libraries. A build replaces it.
    }
  }
  return null
}
