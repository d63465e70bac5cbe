/**
 * Adds the patched binary to both copies of classic-level, or removes it. Their loader prefers any addon in `build/Release` to
 * the stock one. No existing file is written to, so running nodes and a package manager's shared store are not affected.
 */
import { randomUUID } from 'node:crypto'
import { accessSync, constants, existsSync, readFileSync } from 'node:fs'
import { chmod, cp, mkdir, mkdtemp, open, readFile, rename, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { KvError } from '@base-kv/base/internal'
import { libraryFolders } from '../level-libraries.ts'
import { compileAddon, failureOf, findToolchain } from './compile.ts'
import { applyPatch, PATCH_MARK } from './patch.ts'

/** The clone's launcher also knows this path. */
const BINARY = 'build/Release/base-kv-patched.node'

/** Writes a table with the addon and reads it back. Arguments: classic-level's folder, the addon and a new database. */
const SELF_TEST = `
const [, folder, addon, directory] = process.argv
const binding = { exports: {}, loaded: true }
process.dlopen(binding, addon, os.constants.dlopen.RTLD_NOW)
assert(binding.exports.${PATCH_MARK})
require.cache[path.join(folder, 'binding.js')] = binding
const database = new (require(folder).ClassicLevel)(directory)
database.put('key', 'value')
  .then(() => database.compactRange('a', 'z'))
  .then(() => assert.equal(database.getSync('key'), 'value'))
`

/**
 * Builds and installs the patched binary. Whenever it fails or is interrupted, each copy of classic-level has a working binary.
 * @param onCompile is called once all requirements are met
 * @throws KvError BadConfig, or the signal's reason
 */
export async function installPatchedLevelDb(signal: AbortSignal, onCompile: () => void): Promise<void> {
  if (process.platform !== 'linux') {
    throw new KvError('BadConfig', 'the patched LevelDB builds only on Linux', { hint: 'keep the stock binary' })
  }
  const { log, data } = libraryFolders
  if (versionOf(log) !== versionOf(data)) {
    throw new KvError('BadConfig', `${log} has version ${versionOf(log)}, but the patch is for ${versionOf(data)}`, {
      hint: 'install base-kv on its own, with `npm install -g`',
    })
  }
  for (const binary of binaries()) requireWritable(dirname(binary))
  const toolchain = await findToolchain(data, signal)
  onCompile()
  const copy = await mkdtemp(join(tmpdir(), 'base-kv-leveldb-'))
  try {
    for (const name of ['binding.cc', 'deps'])
      await cp(join(data, name), join(copy, name), { recursive: true, dereference: true })
    await applyPatch(copy)
    const addon = await readFile(await compileAddon(copy, toolchain, signal))
    for (const binary of binaries()) {
      await replaceFile(binary, addon, async (draft) => {
        const command = [
          process.execPath,
          '--input-type=commonjs',
          '-e',
          SELF_TEST,
          data,
          draft,
          join(copy, 'database'),
        ]
        const failure = await failureOf(command, copy, signal)
        if (failure === null) return
        throw new KvError('BadConfig', `the new binary does not work, and was not installed:\n${failure}`, {
          hint: 'use a compiler for the same CPU and C library as Node.js',
        })
      })
    }
  } finally {
    await rm(copy, { recursive: true, force: true, maxRetries: 3 })
  }
}

/**
 * @returns whether the patched binary was installed
 * @throws KvError BadConfig if the installation is read-only
 */
export async function removePatchedLevelDb(): Promise<boolean> {
  const installed = binaries().filter((binary) => existsSync(binary))
  for (const binary of installed) requireWritable(dirname(binary))
  for (const binary of installed) await rm(binary, { force: true })
  return installed.length > 0
}

const binaries = (): string[] => [...new Set(Object.values(libraryFolders))].map((folder) => join(folder, BINARY))

const versionOf = (folder: string): string =>
  (JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { version: string }).version

function requireWritable(folder: string): void {
  if (!existsSync(folder)) return requireWritable(dirname(folder))
  try {
    accessSync(folder, constants.W_OK)
  } catch (cause) {
    throw new KvError('BadConfig', `cannot write to ${folder}`, {
      hint: 'run this command as the user who installed base-kv, on a writable file system',
      cause,
    })
  }
}

/**
 * Replaces the file atomically, if `check` accepts the draft. The draft lies beside it, since the temporary folder may forbid
 * execution. Nodes may run as another user, so the umask is ignored.
 */
async function replaceFile(path: string, bytes: Uint8Array, check: (draft: string) => Promise<void>): Promise<void> {
  const folder = dirname(path)
  for (const one of [dirname(folder), folder]) if (await mkdir(one, { recursive: true })) await chmod(one, 0o755)
  const draft = join(folder, `.draft-${randomUUID()}`)
  try {
    {
      await using file = await open(draft, 'wx')
      await file.writeFile(bytes)
      await file.chmod(0o755)
      await file.sync()
    }
    await check(draft)
    await rename(draft, path)
  } finally {
    await rm(draft, { force: true })
  }
}
