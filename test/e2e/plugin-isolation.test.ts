/** Custom balancers that misbehave are suspended, and the node keeps serving. */
import { expect, test } from '@jest/globals'
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freeBasePort, until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { runCli, startCli } from '../harness/cli.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const SOURCE = `import { writeFileSync } from 'node:fs'
const idle = { state: 0, moves: [], waitMs: 200, reason: 'idle' }
const of = (balance) => ({ make: () => ({ initial: 0, balance }) })
export const plugin = { balancers: {
  off: { make: () => writeFileSync(new URL('ran', import.meta.url), '') },
  hangs: of(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)),
  rejects: of(() => (Promise.reject(new Error('later')), idle)),
  exits: of(() => process.exit(3)),
  junk: of(() => ({ ...idle, moves: 7 })),
  splits: {
    rules: [{ key: 'at', initial: 109, allows: (n) => n < 256, allowed: 'a byte', about: '' }],
    ...of((calls, { route, rules }) => ({ ...idle, state: calls + 1, moves: calls < 2 || route.length !== 1 ? [] : route.map(
      ({ store, range }) => ({ reason: 'test', command: { kind: 'split', store: store.id, range: range.id, ver: range.ver, key: Uint8Array.of(rules.at) } })) })),
  },
} }`

test('failing balancers are suspended, a disabled one never runs, and a sound one works', async () => {
  const { path: folder, remove } = temporaryFolder()
  const port = await freeBasePort(1)
  const [rpc, admin] = [`127.0.0.1:${port + 1}`, `127.0.0.1:${port + 391}`]
  const mine = join(folder, 'node_modules', 'mine')
  mkdirSync(mine, { recursive: true })
  writeFileSync(join(mine, 'package.json'), '{"name":"mine","exports":"./index.mjs"}')
  writeFileSync(join(mine, 'index.mjs'), SOURCE)
  const balancers = { hangs: {}, rejects: {}, exits: {}, junk: {}, splits: {} }
  const config = {
    node: { name: 'n1', zone: 'west' },
    dataDir: 'data',
    rpc: { bind: rpc },
    admin: { bind: admin },
    storage: { ballastBytes: 0 },
    plugins: ['npm:mine#plugin'],
    kvStoreConfig: { balanceConfig: { balancers } },
  }
  writeFileSync(join(folder, 'node.yaml'), JSON.stringify(config))
  const node = startCli(['node', 'start', '--config', join(folder, 'node.yaml')])
  const query = (name: string) => `?store_name=kv.store&balancer_factory_class=${name}`
  const stateOf = async (name: string) => {
    const { json } = await adminCall<Record<string, Record<string, { suspended?: string }>>>(
      admin,
      `/store/balancer${query(name)}`,
    )
    return Object.values(json[name] ?? {})[0]
  }
  try {
    for (const [name, reason] of Object.entries({
      hangs: /did not finish/,
      rejects: /later/,
      exits: /code 3/,
      junk: /moves is 7/,
    })) {
      expect(await until(`${name} is suspended`, async () => (await stateOf(name))?.suspended, 60_000)).toMatch(reason)
    }
    await until(
      'the range is split',
      async () => (await adminCall<{ ranges: [] }>(admin, '/store/load')).json.ranges.length > 1,
      60_000,
    )
    const cli = (...args: string[]) => runCli([...args, '--endpoints', rpc, '--timeout', '30s'])
    expect(await cli('put', 'a', 'b')).toMatchObject({ code: 0 })
    expect((await cli('balancer', 'why', '-o', 'table')).stdout).toMatch(/hangs +suspended .*did not finish/)
    expect(
      await adminCall(admin, `/store/balancer/rules${query('splits')}`, { method: 'PUT', body: '{"at":300}' }),
    ).toMatchObject({ status: 422 })
    await adminCall(admin, `/store/balancer/disable${query('hangs')}`, { method: 'PUT' })
    expect(await stateOf('hangs')).not.toHaveProperty('suspended')
    expect(existsSync(join(mine, 'ran'))).toBe(false)
    node.child.kill('SIGTERM')
    expect((await node.ended).code).toBe(0)
  } finally {
    node.child.kill('SIGKILL')
    await node.ended
    remove()
  }
}, 180_000)
