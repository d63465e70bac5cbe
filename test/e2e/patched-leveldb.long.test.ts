/** How an installed package gets the patched LevelDB. A stand-in for `make` delivers the clone's binary, so nothing is compiled. */
import {
  chmodSync,
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { freeBasePort, isLinuxFor, until } from '@base-kv/test-kit'
import { binaryName } from '../../packages/base-kv/storage/src/level/patched/binary.ts'
import { runs } from '../harness/cluster.ts'
import { expectFlippedBitToFail } from '../harness/flipped-bit.ts'
import { NATIVE_FOLDER, UserProject } from '../harness/installation.ts'

const INSTALLED = 'node_modules/base-kv/dist/base-kv/storage/native'
const CACHE = '.cache/base-kv/leveldb'
const NODE = 'BASE_KV_NODE_NAME=n1 BASE_KV_DATA_DIR=data'
const NO_COMPILER = 'CXX=no-such-compiler'
const DELIVER = `cp ${join(NATIVE_FOLDER, binaryName())} "$out"`
/** Makes root respect the permissions of files. */
const UNPRIVILEGED = process.getuid!() === 0 ? 'setpriv --bounding-set=-dac_override --inh-caps=-dac_override' : ''

;(isLinuxFor('the patched LevelDB', 'setpriv') ? describe : describe.skip)('an installed tarball', () => {
  let project: UserProject
  const at = (...names: string[]) => join(project.path, ...names)
  const shell = async (command: string) => {
    const { code, lines } = await project.transcript(`export TMPDIR=${at('tmp')}; ${command}`)
    return { code, output: lines.join('\n') }
  }
  const printing = (code: number, text: string) => ({ code, output: expect.stringContaining(text) })
  /** A `make` that counts its runs, and then runs this shell command with the path of the addon in `$out`. */
  const makeThat = (command: string) => {
    const prepare = `echo $$ >> ${at('runs')}; mkdir build/Release; out=build/Release/classic_level.node`
    project.write('make.sh', `#!/bin/sh\n[ "$1" = --version ] && exit\n${prepare}\n${command}`)
    chmodSync(at('make.sh'), 0o755)
    return `MAKE=${at('make.sh')}`
  }
  const makeRuns = () => readFileSync(at('runs'), 'utf8').split('\n').filter(Boolean).map(Number)
  const binariesIn = (folder: string) => globSync('*.node', { cwd: at(folder) })
  const filesOfClassicLevel = () =>
    globSync(at('node_modules/classic-level/**')).map((path) => `${path} ${statSync(path).mtimeMs}`)
  /** Runs a local cluster that stores one key. @returns what `cluster up` printed */
  const runCluster = async (prefix: string, nodes = 1) => {
    const port = await freeBasePort(nodes)
    try {
      const up = await shell(`${prefix} base-kv cluster up --detach --fresh --nodes ${nodes} --base-port ${port}`)
      expect(up).toMatchObject({ code: 0 })
      await project.run('base-kv', ['put', 'key', 'value', '--timeout', '30s', '--endpoints', `127.0.0.1:${port + 1}`])
      expect(readFileSync(globSync(at('.base-kv/n1/**/node.log'))[0]!, 'utf8')).toContain('"binary":"patched"')
      return up.output
    } finally {
      await shell('base-kv cluster down')
    }
  }

  beforeAll(async () => {
    project = new UserProject()
    await project.install('--ignore-scripts', ...(await project.pack()))
    cpSync(at(INSTALLED), at('carried'), { recursive: true })
  }, 600_000)
  afterAll(() => project[Symbol.dispose]())
  beforeEach(() => {
    for (const name of [INSTALLED, CACHE, 'tmp', 'data']) rmSync(at(name), { recursive: true, force: true })
    mkdirSync(at('tmp'))
    project.write('runs', '')
  })

  test('carries the binary and its licenses, and detects a flipped bit without a compiler', async () => {
    cpSync(at('carried'), at(INSTALLED), { recursive: true })
    expect(readdirSync(at(INSTALLED))).toEqual(['licenses.txt', binaryName()])
    expect(await shell(`${NO_COMPILER} ${NODE} base-kv node check -o table`)).toEqual(printing(0, 'binary: patched'))
    await expectFlippedBitToFail(project)
    expect(existsSync(at(CACHE))).toBe(false)
  })

  test('replaces a binary that is outdated or does not load, once for a whole cluster, and leaves classic-level alone', async () => {
    const before = filesOfClassicLevel()
    cpSync(at('carried', binaryName()), at(INSTALLED, binaryName().replace(/-\w+\.node/, '-outdated.node')))
    project.write(join(INSTALLED, binaryName()), 'for another system')
    expect(await shell(`${NODE} base-kv node check -o table`)).toEqual(printing(0, 'binary: unbuilt'))
    expect(await runCluster(makeThat(DELIVER), 2)).toContain('compiling LevelDB')
    expect([makeRuns().length, binariesIn(INSTALLED)]).toEqual([1, [binaryName()]])
    expect(filesOfClassicLevel()).toEqual(before)
  })

  test('compiles once for processes that start together, and not again after a reinstallation', async () => {
    const build = `umask 077; ${makeThat(`sleep 2; ${DELIVER}`)} base-kv node build-leveldb`
    for (const result of await Promise.all([1, 2, 3].map(() => shell(build))))
      expect(result).toEqual(printing(0, 'is installed'))
    rmSync(at(INSTALLED), { recursive: true })
    expect(await shell(build)).toEqual(printing(0, 'is installed'))
    expect(makeRuns()).toHaveLength(1)
    // A node may run as another user.
    expect([at(INSTALLED), at(INSTALLED, binaryName())].map((path) => statSync(path).mode & 0o777)).toEqual([
      0o755, 0o644,
    ])
  })

  test('compiles into the cache if it is read-only, and into itself if there is no cache', async () => {
    const make = makeThat(DELIVER)
    mkdirSync(at(INSTALLED), 0o555)
    expect(await shell(`${UNPRIVILEGED} base-kv node build-leveldb`)).toEqual(printing(78, 'cannot write to'))
    const noCache = 'XDG_CACHE_HOME= HOME='
    expect(await shell(`${noCache} ${NODE} ${UNPRIVILEGED} base-kv node check`)).toEqual(printing(78, 'XDG_CACHE_HOME'))
    await runCluster(`${make} ${UNPRIVILEGED}`)
    expect([binariesIn(INSTALLED), binariesIn(CACHE)]).toEqual([[], [binaryName()]])
    chmodSync(at(INSTALLED), 0o755)
    expect(await shell(`${noCache} ${make} base-kv node build-leveldb`)).toEqual(printing(0, 'compiling'))
    expect(binariesIn(INSTALLED)).toEqual([binaryName()])
  })

  test('ignores a cache that other users can write to', async () => {
    cpSync(at('carried'), at(CACHE), { recursive: true })
    const check = `${NODE} base-kv node check -o table`
    expect(await shell(check)).toEqual(printing(0, 'binary: patched'))
    chmodSync(at(CACHE), 0o777)
    expect(await shell(check)).toEqual(printing(0, 'binary: unbuilt'))
  })

  test.each(['node start', 'node start --processes 2', 'node check', 'cluster up --detach'])(
    'without a compiler, `%s` refuses and names what to install',
    async (command) => {
      expect(await shell(`${NO_COMPILER} ${NODE} base-kv ${command}`)).toEqual({
        code: 78,
        output: expect.stringMatching(/lacks no-such-compiler.*apt-get install g\+\+ make python3/),
      })
      expect(existsSync(at('data'))).toBe(false)
    },
  )

  test('without a compiler, runs the tour and the test node', async () => {
    expect(await shell(`${NO_COMPILER} base-kv tour --rounds 1 --keys 50`)).toEqual(printing(0, 'acknowledged'))
    project.write(
      'test.mjs',
      `import { openClient } from 'base-kv/client'
      import { startTestNode } from 'base-kv/testing'
      await using node = await startTestNode()
      await using client = openClient({ endpoints: node.endpoints })
      await client.put('key', 'value')
      console.log(await client.getText('key'))`,
    )
    expect(await shell(`${NO_COMPILER} node test.mjs`)).toEqual({ code: 0, output: 'value' })
  })

  test.each([
    ['a failing compiler', () => makeThat('echo out of memory >&2; exit 1'), 'out of memory'],
    ['a binary that does not load', () => makeThat('echo junk > "$out"'), 'does not load'],
  ])('installs nothing with %s', async (_name, prefix, message) => {
    expect(await shell(`${prefix()} base-kv node build-leveldb`)).toEqual(printing(78, message))
    expect([existsSync(at(INSTALLED)), readdirSync(at('tmp'))]).toEqual([false, []])
  })

  test('leaves no compiler, folder or lock behind when it is killed', async () => {
    const killing = makeThat(`kill -KILL $(cat ${at('pid')}); exec sleep 600`)
    await shell(`${killing} sh -c 'echo $$ > pid; exec base-kv node build-leveldb'`)
    await until('the copy is deleted', () => readdirSync(at('tmp')).length === 0)
    expect(makeRuns().map(runs)).toEqual([false])
    expect(await shell(`${makeThat(DELIVER)} base-kv node build-leveldb`)).toEqual(printing(0, 'is installed'))
  })
})
