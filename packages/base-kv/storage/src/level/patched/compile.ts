/**
 * Compiles classic-level's addon with the settings of its `.gyp` files. It calls the compiler itself, because node-gyp would
 * also need Python and make, and downloads its headers.
 */
import { spawn } from 'node:child_process'
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { availableParallelism } from 'node:os'
import { dirname, join } from 'node:path'
import { KvError } from '@base-kv/base/internal'
import { CRC_SOURCE, LEVELDB } from './patch.ts'

export interface Toolchain {
  /** The command and its first arguments. */
  readonly compiler: readonly string[]
  readonly headerFolders: readonly string[]
  readonly arch: string
}

/** Assertions stay on, and symbols stay visible for `unmapped-tables.ts`, as in the stock binary. */
const FLAGS = [
  ...['-std=gnu++17', '-O3', '-fPIC', '-pthread', '-fno-rtti', '-fno-exceptions', '-fno-omit-frame-pointer', '-w'],
  ...['-DLEVELDB_PLATFORM_POSIX', '-DOS_LINUX', '-DSNAPPY', '-DHAVE_CONFIG_H', '-D_FILE_OFFSET_BITS=64'],
  ...['-DBUILDING_NODE_EXTENSION', '-DNODE_GYP_MODULE_NAME=classic_level'],
  ...[LEVELDB, `${LEVELDB}/include`, 'deps/snappy/linux', 'deps/snappy/snappy'].map((folder) => `-I${folder}`),
]
const CRC_FLAGS: Readonly<Record<string, readonly string[]>> = {
  x64: ['-msse4.2', '-DLEVELDB_PLATFORM_POSIX_SSE'],
  arm64: ['-march=armv8-a+crc'],
}
/** Bounds the memory that the compilers take beside running nodes. */
const JOBS_MAX = 4
const OUTPUT_LINES_MAX = 20

/**
 * @param classicLevel the installed package
 * @throws KvError BadConfig if the compiler or the headers are missing
 */
export async function findToolchain(classicLevel: string, signal: AbortSignal): Promise<Toolchain> {
  const compiler = (process.env.CXX?.trim() || 'c++').split(/\s+/)
  if ((await failureOf([...compiler, '--version'], classicLevel, signal)) !== null) {
    throw new KvError('BadConfig', `cannot run the C++ compiler "${compiler.join(' ')}"`, {
      hint: 'install one, for example with `apt-get install g++`, or name it in CXX',
    })
  }
  const macros = dirname(createRequire(join(classicLevel, 'index.js')).resolve('napi-macros'))
  return { compiler, headerFolders: [nodeApiHeaders(), macros], arch: process.arch }
}

/** The addon uses only Node-API, so the headers of any Node.js give a binary that runs on all of them. */
function nodeApiHeaders(): string {
  const prefixes = [process.env.npm_config_nodedir, join(realpathSync(process.execPath), '../..')]
  const folders = prefixes.flatMap((prefix) => (prefix ? join(prefix, 'include/node') : []))
  const ofKoffi = (createRequire(import.meta.url).resolve.paths('koffi') ?? []).map((modules) =>
    join(modules, 'koffi/vendor/node-api-headers/include'),
  )
  const found = [...folders, ...ofKoffi].find((folder) => existsSync(join(folder, 'node_api.h')))
  if (found !== undefined) return realpathSync(found)
  throw new KvError('BadConfig', `cannot find Node.js's header node_api.h in ${folders.join(' or ')}`, {
    hint: 'install the headers of Node.js, or set npm_config_nodedir to a folder that has them in include/node',
  })
}

/**
 * @param copy of classic-level, which receives all output
 * @returns the path of the addon
 * @throws KvError BadConfig with the compiler's messages
 */
export async function compileAddon(copy: string, toolchain: Toolchain, signal: AbortSignal): Promise<string> {
  const run = async (...args: readonly string[]): Promise<void> => {
    const failure = await failureOf([...toolchain.compiler, ...args], copy, signal, { TMPDIR: copy })
    if (failure === null) return
    throw new KvError('BadConfig', `the compiler failed:\n${failure}`, {
      hint: 'the build needs a C++17 compiler, and free space in TMPDIR; the installation is unchanged',
    })
  }
  const flags = [...FLAGS, ...toolchain.headerFolders.map((folder) => `-I${folder}`)]
  const sources = sourcesIn(copy)
  const pending = [...sources]
  const job = async (): Promise<void> => {
    try {
      for (let source = pending.shift(); source !== undefined; source = pending.shift()) {
        const own = source === CRC_SOURCE ? (CRC_FLAGS[toolchain.arch] ?? []) : []
        await run(...flags, ...own, '-c', source, '-o', `${source}.o`)
      }
    } finally {
      pending.length = 0
    }
  }
  // The caller deletes the copy, so every compiler must have ended, even after a failure.
  const jobs = await Promise.allSettled(Array.from({ length: Math.min(JOBS_MAX, availableParallelism()) }, job))
  for (const result of jobs) if (result.status === 'rejected') throw result.reason
  await run('-shared', '-pthread', '-s', '-o', 'addon.node', ...sources.map((source) => `${source}.o`))
  return join(copy, 'addon.node')
}

function sourcesIn(copy: string): string[] {
  const listed = (gyp: string, pattern: RegExp): string[] => readFileSync(join(copy, gyp), 'utf8').match(pattern) ?? []
  return [
    'binding.cc',
    ...listed('deps/leveldb/leveldb.gyp', /(?<=\(ldbversion\)\/)[\w/]+\.cc/g).map((file) => `${LEVELDB}/${file}`),
    ...listed('deps/snappy/snappy.gyp', /snappy\/[\w-]+\.cc/g).map((file) => `deps/snappy/${file}`),
  ]
}

/**
 * Runs a command to its end.
 * @returns null if it succeeded, or else the end of its error output
 * @throws the signal's reason
 */
export async function failureOf(
  [command = '', ...args]: readonly string[],
  cwd: string,
  signal: AbortSignal,
  env: Readonly<Record<string, string>> = {},
): Promise<string | null> {
  signal.throwIfAborted()
  const child = spawn(command, args, {
    cwd,
    signal,
    env: { ...process.env, ...env },
    stdio: ['ignore', 'ignore', 'pipe'],
  })
  let output = ''
  child.stderr.setEncoding('utf8').on('data', (text: string) => (output += text))
  child.on('error', (error) => (output += error.message))
  const ending = await new Promise((resolve) => child.on('close', (code, killedBy) => resolve(killedBy ?? code)))
  signal.throwIfAborted()
  if (ending === 0) return null
  return output.trim().split('\n').slice(-OUTPUT_LINES_MAX).join('\n') || `${command} ended with ${String(ending)}`
}
