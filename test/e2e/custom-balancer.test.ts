/** A balancer of a package that is installed beside the configuration file, and nowhere else. */
import { expect, test } from '@jest/globals'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { adminCall } from '../harness/admin-call.ts'
import { startCli } from '../harness/cli.ts'
import { freeBasePort, until } from '@base-kv/test-kit'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const SOURCE = `export const idle = {
  make: () => ({ initial: 0, balance: (state) => ({ state, moves: [], waitMs: null, reason: 'I rest' }) }),
}
export const nothing = {}
export const plugin = { balancers: { 'mine.IdleFactory': idle } }
`

test('is loaded and runs; what is no balancer ends the start with its place', async () => {
  const { path: folder, remove } = temporaryFolder()
  const port = await freeBasePort(1)
  const admin = `127.0.0.1:${port + 391}`
  const mine = join(folder, 'node_modules', 'mine')
  mkdirSync(mine, { recursive: true })
  // Only for imports: what resolves otherwise would not find it.
  writeFileSync(join(mine, 'package.json'), '{"name":"mine","exports":{".":{"import":"./index.mjs"}}}')
  writeFileSync(join(mine, 'index.mjs'), SOURCE)
  const start = (name: string) => {
    const file = join(folder, 'node.yaml')
    writeFileSync(
      file,
      `node: { name: n1 }
dataDir: data
rpc: { bind: "127.0.0.1:${port + 1}" }
admin: { bind: "${admin}" }
storage: { ballastBytes: 0 }
plugins: ["npm:mine#plugin"]
kvStoreConfig: { balanceConfig: { balancers: { "npm:mine#${name}": } } }
`,
    )
    return startCli(['node', 'start', '--config', file])
  }
  try {
    const refused = await start('nothing').ended
    expect(refused).toMatchObject({ code: 78, stderr: expect.stringMatching(/node\.yaml:7:\d+: .*no function "make"/) })
    const node = start('idle')
    const states = await until('it says that it runs', async () => {
      const query = `store_name=kv.store&balancer_factory_class=${encodeURIComponent('npm:mine#idle')}`
      const { status, json } = await adminCall<Record<string, object>>(admin, `/store/balancer?${query}`)
      return status === 200 && json
    })
    expect(Object.values(states['npm:mine#idle'] ?? {})).toMatchObject([{ disable: false, loadRules: {} }])
    // What a plugin brings has a name of its own, and is off until somebody wants it.
    const plugged = '/store/balancer/enable?store_name=kv.store&balancer_factory_class=mine.IdleFactory'
    expect(await adminCall(admin, plugged, { method: 'PUT' })).toMatchObject({ status: 200 })
    const after = await adminCall<Record<string, object>>(admin, plugged.replace('/enable', ''))
    expect(Object.values(after.json['mine.IdleFactory'] ?? {})).toMatchObject([{ disable: false }])
    node.child.kill('SIGTERM')
    expect((await node.ended).code).toBe(0)
  } finally {
    remove()
  }
}, 60_000)
