/** The chart's shell scripts with a scripted `base-kv`, for the outcomes that a real cluster does not produce on demand. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { chart, hasTools, runTool } from '../harness/kubernetes/tools.ts'
import { type TemporaryFolder, temporaryFolder } from '../harness/temporary-folder.ts'

let folder: TemporaryFolder
beforeEach(() => void (folder = temporaryFolder()))
afterEach(() => folder.remove())

const path = (...names: string[]) => join(folder.path, ...names)
const calls = () => readFileSync(path('calls'), 'utf8').trim().split('\n')

/** @param baseKv the body of a shell script, in which `$call` counts from 1 */
function run([script, ...args]: string[], baseKv: string, env = {}) {
  const record = `echo "$*" >>"${path('calls')}"; call=$(wc -l <"${path('calls')}")`
  writeFileSync(path('base-kv'), `#!/bin/sh\n${record}\n${baseKv}\n`, { mode: 0o755 })
  writeFileSync(path('sleep'), '#!/bin/sh\n', { mode: 0o755 })
  return runTool(['sh', join(chart, 'scripts', script!), ...args], {
    env: { PATH: `${folder.path}:${process.env.PATH}`, ...env },
  })
}

function start(baseKv: string, env: object) {
  writeFileSync(path('host-names'), 'db.kv,<pod>.db-headless,<pod>.db-headless.kv')
  return run(['start.sh', path('node.yaml')], baseKv, env)
}

;(hasTools("the chart's scripts", ['flock', 'sha256sum']) ? describe : describe.skip)("the chart's scripts", () => {
  test.each([
    ['db-0', 3, 3],
    ['db-2', 3, 3],
    ['db-3', 3, 0],
    ['db-1-10', 3, 0],
    ['db-4', 5, 5],
    ['db-0', 0, 0],
  ])('%s with %i bootstrap voters starts with bootstrap.expect %i', async (name, voters, expected) => {
    const env = { BASE_KV_NODE_NAME: name, BOOTSTRAP_VOTERS: `${voters}`, MACHINE: 'm1' }
    const { stdout } = await start('echo $BASE_KV_BOOTSTRAP_EXPECT $BASE_KV_NODE_MACHINE', env)
    expect(stdout).toBe(`${expected} m1\n`)
  })

  test("a node gets the chart's host names, with the name of its own pod", async () => {
    const env = { BASE_KV_NODE_NAME: 'db-1', BOOTSTRAP_VOTERS: '3', MACHINE: 'm1' }
    const { stdout } = await start('echo $BASE_KV_ADMIN_HOST_NAMES', env)
    expect(stdout).toBe('db.kv,db-1.db-headless,db-1.db-headless.kv\n')
  })

  test('long machine names are shortened to valid names that still differ', async () => {
    const shortened = async (MACHINE: string) => {
      const env = { BASE_KV_NODE_NAME: 'db-0', BOOTSTRAP_VOTERS: '3', MACHINE }
      return (await start('printf %s $BASE_KV_NODE_MACHINE', env)).stdout
    }
    const names = [await shortened(`${'m'.repeat(64)}1`), await shortened(`${'m'.repeat(64)}2`)]
    expect(names).toEqual(Array(2).fill(expect.stringMatching(/^m{55}-[0-9a-f]{8}$/)))
    expect(names[0]).not.toBe(names[1])
  })

  describe('pre-stop', () => {
    const NEEDED = 'echo "a range would lose its quorum"; exit 3'
    const [SERVICE, API] = ['db-headless.kv.svc.example.test', 'kubernetes.default.svc.example.test']
    const INSTALLED = { [SERVICE]: ['127.0.0.1'], [API]: ['127.0.0.1'] }
    const preStop = async (seconds: number, baseKv: string, records: object = INSTALLED) => {
      writeFileSync(path('dns.json'), JSON.stringify(records))
      const { ok } = await run(['pre-stop.sh', `${seconds}`], baseKv, {
        BASE_KV_NODE_NAME: 'db-0',
        BASE_KV_RPC_ADVERTISE: `db-0.${SERVICE}:7701`,
        NODE_OPTIONS: `--require ${JSON.stringify(join(root, 'test/harness/kubernetes/pod-dns.cjs'))}`,
        POD_DNS_FILE: path('dns.json'),
        POD_HOSTS: JSON.stringify({ [`db-0.${SERVICE}`]: ['127.0.0.1'] }),
      })
      return { ok, calls: calls().length }
    }

    test('stops waiting once an uninstall has deleted the headless Service', async () => {
      const uninstall = `echo '${JSON.stringify({ [API]: INSTALLED[API] })}' >"$POD_DNS_FILE"`
      const baseKv = `case $call in 2) ${uninstall};; 3) exit 0;; esac; ${NEEDED}`
      expect(await preStop(600, baseKv)).toEqual({ ok: true, calls: 2 })
    })

    test.each([{}, { ...INSTALLED, [SERVICE]: 'EAI_AGAIN' }])(
      'does not take the DNS failure %j for an uninstall',
      async (records) => {
        expect(await preStop(600, `[ $call = 2 ] || { ${NEEDED}; }`, records)).toEqual({ ok: true, calls: 2 })
      },
    )

    test('waits while the node is needed, also through failed checks', async () => {
      const baseKv = `case $call in 1|2|4|5) exit 69;; 9) exit 0;; *) ${NEEDED};; esac`
      expect(await preStop(600, baseKv)).toEqual({ ok: true, calls: 9 })
    })

    test('gives up at its deadline', async () => {
      expect(await preStop(0, NEEDED)).toEqual({ ok: false, calls: 1 })
    })

    test.each(['exit 69', 'echo "a range already has no quorum"; exit 3'])('soon gives up on: %s', async (baseKv) => {
      expect(await preStop(600, baseKv)).toEqual({ ok: false, calls: 3 })
    })
  })

  test.each([
    ['down', 'exit 3', true],
    ['down', 'exit 69', false],
    ['down', '[ $call -lt 4 ]', false],
    ['up', 'exit 69', true],
  ])('scaling %s, when base-kv does "%s", continues: %s', async (direction, baseKv, ok) => {
    expect(await run(['scale.sh', direction, 'db-3', 'db-4'], baseKv)).toMatchObject({ ok })
  })

  describe('backup', () => {
    const OLD = ['20200101T000000Z', '20200102T000000Z', '20200103T000000Z']
    const NEW = expect.stringMatching(/^(?!2020|2999)\d{8}T\d{6}Z$/)
    const CREATE = '[ "$2" = verify ] || { mkdir "$3" && touch "$3/manifest.json"; } || exit'
    const directory = () => path('back ups')
    const given = (...names: string[]) =>
      names.forEach((name) => mkdirSync(join(directory(), name, 'data'), { recursive: true }))
    const backUp = (keep: number, baseKv = '') => run(['backup.sh', directory(), `${keep}`], `${CREATE}\n${baseKv}`)
    const found = () =>
      readdirSync(directory())
        .filter((name) => name !== '.lock')
        .sort()

    test('keeps the newest, and whatever else is in the directory', async () => {
      given(...OLD, '20190101T000000Z.keep', 'manual')
      expect(await backUp(2)).toMatchObject({ ok: true })
      expect(found()).toEqual(['20190101T000000Z.keep', OLD[2], NEW, 'manual'])
    })

    test.each(['create', 'verify'])('deletes nothing and leaves nothing if %s fails', async (step) => {
      given(...OLD)
      expect(await backUp(1, `[ "$2" != ${step} ]`)).toMatchObject({ ok: false })
      expect(found()).toEqual(OLD)
    })

    test('does not count what a killed run left, and removes it', async () => {
      given(...OLD)
      expect(await backUp(1, 'kill -KILL $PPID')).toMatchObject({ ok: false })
      expect(found()).toEqual(['.incomplete', ...OLD])
      await backUp(4)
      expect(found()).toEqual([...OLD, NEW])
    })

    test('keeps the new backup when another is dated in the future', async () => {
      given('29990101T000000Z')
      await backUp(1)
      expect(found()).toEqual([NEW])
      expect(existsSync(join(directory(), found()[0]!, 'manifest.json'))).toBe(true)
    })

    test('locks out other runs', async () => {
      expect((await backUp(1, 'flock -n .lock true || echo locked')).stdout).toMatch(/^locked\nlocked\ncreated/)
    })
  })
})
