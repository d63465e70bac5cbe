import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { hashToken } from '@base-kv/access'
import { openClient } from '@base-kv/client/internal'
import { TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

test('without TLS, local nodes authenticate with the node token, and commands take their token from the environment', async () => {
  using folder = temporaryFolder()
  const [file, token] = [join(folder.path, 'access.yaml'), 'admin-token-of-this-test']
  const users = { admin: { tokens: [hashToken(token)], grants: [{ role: 'admin' }] } }
  writeFileSync(file, JSON.stringify({ users }), { mode: 0o600 })
  const env = { BASE_KV_AUTH_FILE: file, BASE_KV_AUTH_NODE_TOKEN: 'node-token-of-this-test', BASE_KV_TOKEN: token }
  await using cluster = await TestCluster.up({ nodes: 2, env })
  expect(await cluster.run(['put', 'k', 'v'])).toMatchObject({ code: 0 })
  expect(await cluster.run(['get', 'k'], { env: { BASE_KV_TOKEN: '' } })).toMatchObject({ code: 78 })
  using anonymous = openClient({ endpoints: cluster.endpoints, timeoutMs: 60_000 })
  await expect(anonymous.get('k')).rejects.toMatchObject({ code: 'Unauthenticated' })
})
