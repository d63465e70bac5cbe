/** `node build-leveldb` in an installed package, and the storage tests on the binary that the clone does not have. */
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { levelDbBinary } from '@base-kv/storage/internal'
import { freeBasePort, isLinuxFor } from '@base-kv/test-kit/internal'
import { root } from '../harness/cli.ts'
import { UserProject } from '../harness/installation.ts'

const TIMEOUT_MS = 1_800_000
const COPIES = ['classic-level', 'classic-level-data']
const BINARY = 'build/Release/base-kv-patched.node'
const hasCompiler = spawnSync('c++', ['--version']).status === 0
if (!hasCompiler) process.stderr.write('skipped, the patched LevelDB: there is no C++ compiler\n')

const canBuild = hasCompiler && isLinuxFor('the patched LevelDB', 'a build of it')
;(canBuild ? describe : describe.skip)('the patched LevelDB', () => {
  let project: UserProject
  const at = (...names: string[]) => join(project.path, ...names)
  const baseKv = (...args: string[]) => project.run('base-kv', args)
  const build = async (prefix: string) => {
    const { code, lines } = await project.transcript(`export TMPDIR=${at('tmp')}; ${prefix} base-kv node build-leveldb`)
    return { code, output: lines.join('\n') }
  }
  const binary = async (env = '') => {
    const { lines } = await project.transcript(
      `${env} BASE_KV_NODE_NAME=n1 BASE_KV_DATA_DIR=data base-kv node check -o table`,
    )
    return /^LevelDB binary: (\w+)$/m.exec(lines.join('\n'))?.[1]
  }
  /** A compiler that runs this shell command, with the path of its output in `$out`. */
  const compilerThat = (command: string) => {
    project.write(
      'compiler.sh',
      `[ "$1" = --version ] && exit\nfor arg; do [ "$last" = -o ] && out=$arg; last=$arg; done\n${command}`,
    )
    return `CXX="sh ${at('compiler.sh')}"`
  }
  /** Saves each test the minutes of a real compilation. */
  const quickCompiler = () => compilerThat(`cp ${at('built.node')} "$out"`)
  const installedFiles = () =>
    globSync('node_modules/classic-level*/**/{*,.*}', { cwd: project.path })
      .filter((path) => statSync(at(path)).isFile())
      .map((path) => `${path} ${statSync(at(path)).ino} ${statSync(at(path)).mtimeMs}`)
      .sort()
  let stockFiles: string[]

  beforeAll(async () => {
    project = new UserProject()
    await project.install('--ignore-scripts', ...(await project.pack()))
    mkdirSync(at('tmp'))
    stockFiles = installedFiles()
    expect(await binary()).toBe('stock')
    expect(await build('')).toEqual({ code: 0, output: expect.stringContaining('Installed the patched LevelDB') })
    cpSync(at('node_modules/classic-level', BINARY), at('built.node'))
  }, TIMEOUT_MS)
  afterAll(() => project[Symbol.dispose]())
  beforeEach(async () => void (await baseKv('node', 'build-leveldb', '--remove')))

  test('a build only adds two files that every user can read, and may be repeated', async () => {
    for (const copy of COPIES) rmSync(at('node_modules', copy, 'build'), { recursive: true })
    for (let i = 0; i < 2; i++) expect(await build(`umask 077; ${quickCompiler()}`)).toMatchObject({ code: 0 })
    expect(await binary()).toBe('patched')
    expect(installedFiles().filter((file) => !file.includes(BINARY))).toEqual(stockFiles)
    const added = globSync('node_modules/classic-level*/build/**', { cwd: project.path })
    expect(added.map((path) => statSync(at(path)).mode & 0o777)).toEqual(new Array(6).fill(0o755))
  })

  test('node check reports what is loaded', async () => {
    await build(quickCompiler())
    expect(await binary('PREBUILDS_ONLY=1')).toBe('stock')
    rmSync(at('node_modules/classic-level', BINARY))
    expect(await binary()).toBe('mixed')
    const stock = globSync(at(`node_modules/classic-level/prebuilds/linux-${process.arch}/*.node`))
    cpSync(
      stock.find((path) => !path.includes('musl'))!,
      at('node_modules/classic-level-data', BINARY),
    )
    expect(await binary()).toBe('stock')
  })

  test.each([
    ['a missing compiler', () => 'CXX=no-such-compiler', 78, 'cannot run the C++ compiler'],
    ['a failing compiler', () => compilerThat('echo out of memory >&2; exit 1'), 78, 'out of memory'],
    ['a binary that does not load', () => compilerThat('echo junk > "$out"'), 78, 'was not installed'],
    ['an interruption', () => compilerThat('kill $PPID; exec sleep 600'), 143, 'interrupted'],
  ])('%s changes nothing', async (_name, prefix, code, message) => {
    expect(await build(prefix())).toEqual({ code, output: expect.stringContaining(message) })
    expect(installedFiles()).toEqual(stockFiles)
    expect(readdirSync(at('tmp'))).toEqual([])
  })

  test("without Node.js's headers the build takes those of koffi, and otherwise says what is missing", async () => {
    cpSync(process.execPath, at('bare/bin/node'))
    const bare = `npm_config_nodedir= PATH=${at('bare/bin')}:$PATH ${compilerThat('echo "$@" >&2; exit 1')}`
    expect((await build(bare)).output).toContain('node-api-headers/include')
    renameSync(at('node_modules/koffi'), at('koffi'))
    const result = await build(bare)
    renameSync(at('koffi'), at('node_modules/koffi'))
    expect(result).toEqual({ code: 78, output: expect.stringContaining("cannot find Node.js's header") })
  })

  test('a read-only installation is refused before the compilation', async () => {
    const folder = at('node_modules/classic-level-data/build/Release')
    mkdirSync(folder, { recursive: true })
    chmodSync(folder, 0o555)
    const { code, output } = await build(
      process.getuid!() === 0 ? 'setpriv --bounding-set=-dac_override --inh-caps=-dac_override' : '',
    )
    chmodSync(folder, 0o755)
    expect({ code, output }).toEqual({ code: 78, output: expect.stringContaining(`cannot write to ${folder}`) })
    expect(output).not.toContain('Compiling')
  })

  test('a binary that does not load can be replaced and removed', async () => {
    await build(quickCompiler())
    const spoil = () => COPIES.forEach((copy) => writeFileSync(at('node_modules', copy, BINARY), 'for another system'))
    spoil()
    await build(quickCompiler())
    expect(await binary()).toBe('patched')
    spoil()
    expect(await baseKv('node', 'build-leveldb', '--remove')).toContain('Removed')
    expect(await binary()).toBe('stock')
  })

  test(
    'npm install keeps the patched binary, and npm ci returns to the stock one',
    async () => {
      await build(quickCompiler())
      await project.install()
      expect(await binary()).toBe('patched')
      await project.run('npm', ['ci', '--prefer-offline', '--ignore-scripts'])
      expect(await binary()).toBe('stock')
      stockFiles = installedFiles()
    },
    TIMEOUT_MS,
  )

  test(
    'the binary is switched under a running node, and each binary reads the files of the other',
    async () => {
      const port = await freeBasePort(1)
      const endpoints = ['--timeout', '30s', '--endpoints', `127.0.0.1:${port + 1}`]
      const written: string[] = []
      const run = async (expected: string, meanwhile: () => Promise<unknown>) => {
        await baseKv('cluster', 'up', '--detach', '--nodes', '1', '--base-port', String(port))
        try {
          const write = async (where: string) => {
            const key = `${written.length} ${expected} ${where}`
            await baseKv('put', key, key.repeat(1_000), ...endpoints)
            written.push(key)
          }
          await write('table')
          await baseKv('range', 'compact', ...endpoints)
          await meanwhile()
          await write('log')
          for (const key of written) expect(await baseKv('get', key, ...endpoints)).toBe(`${key.repeat(1_000)}\n`)
        } finally {
          await baseKv('cluster', 'down')
        }
        const log = await project.run('sh', ['-c', 'cat $(find .base-kv -name node.log)'])
        expect(log.match(/(?<="binary":")\w+/g)?.at(-1)).toBe(expected)
        expect(log).not.toMatch(/corrupt|mapped into memory|shares a compaction thread/)
      }
      await run('stock', () => build(quickCompiler()))
      await run('patched', () => build(quickCompiler()).then(() => baseKv('node', 'build-leveldb', '--remove')))
      await run('stock', async () => {})
    },
    TIMEOUT_MS,
  )

  const other = levelDbBinary() === 'stock' ? 'patched' : 'stock'
  test(
    `the storage tests pass on the ${other} binary too`,
    async () => {
      if (other === 'patched') await build(quickCompiler())
      // A second clone, whose LevelDB is that of the project.
      const clone = at('clone')
      const copied = [
        'architecture.json',
        'jest.config.mjs',
        'package.json',
        'packages',
        'proto',
        'scripts',
        'test/harness',
      ]
      for (const name of [...copied, 'node_modules/@base-kv', 'node_modules/level'])
        cpSync(join(root, name), join(clone, name), { recursive: true, verbatimSymlinks: true })
      for (const copy of COPIES)
        cpSync(at('node_modules', copy), join(clone, 'node_modules', copy), { recursive: true })
      for (const name of readdirSync(join(root, 'node_modules'))) {
        const link = join(clone, 'node_modules', name)
        if (!existsSync(link)) symlinkSync(join(root, 'node_modules', name), link)
      }
      const jest = `${process.execPath} --experimental-vm-modules --no-warnings node_modules/jest/bin/jest.js`
      const { code, lines } = await project.transcript(`${jest} --verbose --no-cache base-kv/storage/test/`, clone)
      if (code !== 0) throw new Error(lines.filter((line) => !line.includes('✓')).join('\n'))
      expect(lines).toContainEqual(expect.stringMatching(`✓ gets trigger .*${other} binary, data`))
    },
    TIMEOUT_MS,
  )
})
