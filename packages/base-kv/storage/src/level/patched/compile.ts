/** Compiles a patched copy of classic-level with its own `binding.gyp`. It needs no network. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cp, mkdtempDisposable, readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { availableParallelism, tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { KvError } from '@base-kv/base'
import { classicLevelMain } from './binary.ts'
import { provideHeaders } from './node-headers.ts'
import { applyPatch, LEVELDB } from './patch.ts'

/** Bounds the memory that the compilers take beside running nodes. */
const JOBS_MAX = 4
const OUTPUT_LINES_MAX = 20
/** Once its input ends, it kills the process group $1 and deletes the folder $2. */
const CLEAN_UP = 'read _; kill -KILL "-$1"; sleep 1; rm -rf "$2"'
const INSTALL_HINT =
  process.platform === 'darwin'
    ? 'run `xcode-select --install`'
    : 'run `apt-get install g++ make python3` on Debian or Ubuntu, `dnf install gcc-c++ make python3` on Fedora, or `apk add g++ make python3` on Alpine'

const macrosFolder = (): string => dirname(createRequire(classicLevelMain()).resolve('napi-macros'))

/** @throws KvError BadConfig, which names what to install */
export function requireToolchain(): void {
  const { CXX, MAKE, PYTHON } = process.env
  const tools = [CXX || (process.platform === 'darwin' ? 'c++' : 'g++'), MAKE || 'make', PYTHON || 'python3']
  // As in a makefile, a tool's name can include arguments.
  const missing = tools.filter((tool) => spawnSync('/bin/sh', ['-c', `${tool} --version`]).status !== 0)
  if (missing.length > 0) {
    throw new KvError('BadConfig', `LevelDB must be compiled for this machine, which lacks ${missing.join(', ')}`, {
      hint: INSTALL_HINT,
    })
  }
}

/**
 * @returns the addon
 * @throws KvError BadConfig with the compiler's messages
 */
export async function compileAddon(): Promise<Buffer> {
  await using copy = await mkdtempDisposable(join(tmpdir(), 'base-kv-leveldb-'))
  const copyIn = (from: string, name: string) => cp(from, join(copy.path, name), { recursive: true, dereference: true })
  for (const name of ['binding.cc', 'binding.gyp', 'deps']) await copyIn(join(dirname(classicLevelMain()), name), name)
  // The makefiles break on a space in a path, so they see nothing outside the copy.
  await copyIn(macrosFolder(), 'node_modules/napi-macros')
  await provideHeaders(join(copy.path, 'nodejs'))
  await applyPatch(copy.path)
  await runNodeGyp(copy.path)
  return await readFile(join(copy.path, 'build/Release/classic_level.node'))
}

async function runNodeGyp(copy: string): Promise<void> {
  const nodeGyp = createRequire(import.meta.url).resolve('node-gyp/bin/node-gyp.js')
  const jobs = Math.min(JOBS_MAX, availableParallelism())
  const build = spawn(process.execPath, [nodeGyp, 'rebuild', `--jobs=${jobs}`, '--loglevel=error'], {
    cwd: copy,
    detached: true,
    stdio: ['ignore', 'ignore', 'pipe'],
    env: {
      ...process.env,
      // binding.gyp runs `node`.
      PATH: [process.env.PATH, dirname(process.execPath)].join(delimiter),
      TMPDIR: copy,
      CXXFLAGS: `-w ${process.env.CXXFLAGS ?? ''}`,
      PYTHONDONTWRITEBYTECODE: '1',
      // node-gyp requires a home directory, which a service's user may lack.
      HOME: process.env.HOME || copy,
      npm_config_nodedir: join(copy, 'nodejs'),
    },
  })
  let output = ''
  build.stderr.setEncoding('utf8').on('data', (text: string) => (output += text))
  await once(build, 'spawn')
  // However this process ends, it leaves neither compilers nor the copy behind.
  using _guard = spawn('/bin/sh', ['-c', CLEAN_UP, 'sh', String(build.pid), copy], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  const [code] = (await once(build, 'close')) as [number | null]
  if (code === 0) return
  // node-gyp ends with a stack trace and a description of the system.
  const lines = output.split('\n').filter((line) => line !== '' && !/^gyp ERR! (?!stack \w*Error|find)/.test(line))
  throw new KvError('BadConfig', `the compilation of LevelDB failed:\n${lines.slice(-OUTPUT_LINES_MAX).join('\n')}`, {
    hint: 'it needs a C++20 compiler, and a TMPDIR that has free space and no space character in its path',
  })
}

/** The licenses of the code in the addon, which must accompany a binary that is passed on. */
export async function addonLicenses(): Promise<string> {
  const own = ['LICENSE', `${LEVELDB}/LICENSE`, 'deps/snappy/snappy/COPYING']
  const paths = [...own.map((name) => join(dirname(classicLevelMain()), name)), join(macrosFolder(), 'LICENSE')]
  return (await Promise.all(paths.map((path) => readFile(path, 'utf8')))).join('\n\n')
}
