/**
 * Keeps V8's compiled code for one script between runs. Node's own compile cache defaults to a directory that all users share.
 * The cache is optional: any failure to read or write it only costs time.
 */
import { createRequire } from 'node:module'

// An `import` of a built-in module also loads everything that the module would load on first use.
const require = createRequire(import.meta.url)
const fs = require('node:fs') as typeof import('node:fs')
const paths = require('node:path') as typeof import('node:path')
const { Script } = require('node:vm') as typeof import('node:vm')
const { crc32 } = require('node:zlib') as typeof import('node:zlib')

const CHECKSUM_BYTES = 4
const WRITABLE_BY_OTHERS = 0o022

export interface CachedScript {
  /** @returns the value of the script's last expression */
  run(): unknown
  /** Stores the code that has been compiled so far, unless it came from the cache. */
  save(): void
}

export function loadScript(path: string): CachedScript {
  const source = fs.readFileSync(path)
  const file = cacheFile()
  // V8 checks its version and flags, but only the length of the source, and it can crash on corrupt data.
  const checksumOf = (code: Uint8Array): number => crc32(code, crc32(source))
  const stored = file === undefined ? undefined : readOwnFile(file)
  const code = stored?.subarray(CHECKSUM_BYTES)
  const cachedData = code?.length && stored?.readUInt32LE() === checksumOf(code) ? code : undefined
  const script = new Script(source.toString(), { filename: path, cachedData })
  return {
    run: (): unknown => script.runInThisContext(),
    save() {
      if (file === undefined || (cachedData && !script.cachedDataRejected)) return
      replaceOwnFile(file, () => {
        const contents = Buffer.concat([Buffer.alloc(CHECKSUM_BYTES), script.createCachedData()])
        contents.writeUInt32LE(checksumOf(contents.subarray(CHECKSUM_BYTES)))
        return contents
      })
    },
  }
}

function cacheFile(): string | undefined {
  const { NODE_DISABLE_COMPILE_CACHE, XDG_CACHE_HOME = '', HOME = '' } = process.env
  const directory = [XDG_CACHE_HOME, paths.join(HOME, '.cache')].find((path) => paths.isAbsolute(path))
  if (NODE_DISABLE_COMPILE_CACHE || directory === undefined) return undefined
  return paths.join(directory, 'base-kv', `node-${process.versions.node}-${process.arch}`)
}

/** The contents are executed, so a file that another user could have written is ignored. */
function readOwnFile(path: string): Buffer | undefined {
  let fd: number | undefined
  try {
    fd = fs.openSync(path, 'r')
    const { uid, mode } = fs.fstatSync(fd)
    return uid === process.geteuid?.() && (mode & WRITABLE_BY_OTHERS) === 0 ? fs.readFileSync(fd) : undefined
  } catch {
    return undefined
  } finally {
    if (fd !== undefined) fs.closeSync(fd)
  }
}

/** Atomic, because commands run concurrently. `contents` is not called if the directory cannot be written. */
function replaceOwnFile(path: string, contents: () => Uint8Array): void {
  const temporary = `${path}.${process.pid}`
  try {
    // Under `sudo`, HOME can be another user's, who could not remove what root creates there.
    if (ownerOf(paths.dirname(path)) !== process.geteuid?.()) return
    fs.mkdirSync(paths.dirname(path), { recursive: true, mode: 0o700 })
    const fd = fs.openSync(temporary, 'wx', 0o600)
    try {
      fs.writeFileSync(fd, contents())
      fs.renameSync(temporary, path)
    } finally {
      fs.closeSync(fd)
      fs.rmSync(temporary, { force: true })
    }
  } catch {
    // For example a read-only or full file system.
  }
}

/** The owner of a directory or, if it does not exist, of the nearest one above it. */
const ownerOf = (path: string): number =>
  fs.statSync(path, { throwIfNoEntry: false })?.uid ?? ownerOf(paths.dirname(path))
