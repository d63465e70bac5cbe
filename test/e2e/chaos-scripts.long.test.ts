/** The shell scripts in scripts/chaos. */
import { spawnSync } from 'node:child_process'
import { symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'

const WITHIN_MS = 240_000
const hasCurl = spawnSync('curl', ['--version']).status === 0
const isRoot = process.getuid?.() === 0 && spawnSync('iptables', ['-S']).status === 0
if (!hasCurl) process.stderr.write('skipped, the chaos scripts: curl is not on PATH\n')
if (!isRoot) process.stderr.write('skipped, the chaos scripts for networks and disks: they need root and iptables\n')
const withCurl = hasCurl ? test : test.skip
const asRoot = isRoot ? test : test.skip

/** The script starts outside the clone, with endpoints in its environment that it must ignore. */
function runScript(name: string, cluster: TestCluster, more = {}, folder = `${root}scripts/chaos`) {
  const env = { ...process.env, ...cluster.environment, BASE_KV_ENDPOINTS: 'not:an:address', ...more }
  const options = { env, cwd: tmpdir(), encoding: 'utf8', timeout: WITHIN_MS } as const
  const { status, stdout, stderr } = spawnSync(`${folder}/${name}.sh`, options)
  return { status, output: stderr + stdout }
}

async function passes(name: string) {
  await using cluster = await TestCluster.up()
  const result = runScript(name, cluster)
  expect(result).toEqual({ status: 0, output: expect.stringMatching(/\nPASS: .*\n$/) })
  expect(result.output).not.toContain(': base-kv ')
  if (name === 'leader-kill') expect(result.output).toMatch(/without an acknowledged write: \d+ ms\n/)
}

withCurl.each(['leader-kill', 'rolling-restart', 'slow-node', 'split-brain'])('%s.sh passes', passes, WITHIN_MS)
asRoot.each(['network-flap', 'disk-full'])('%s.sh passes', passes, WITHIN_MS)

withCurl(
  'a script names the step that failed, and ends its fault',
  async () => {
    await using cluster = await TestCluster.up({ nodes: 1 })
    const output = expect.stringMatching(/\nFAIL: .*: Write and read without n1\n$/)
    expect(runScript('leader-kill', cluster)).toEqual({ status: 69, output })
    expect(await cluster.kv.count({ prefix: 'chaos/' })).toBe(2)
  },
  WITHIN_MS,
)

const ownScript = (fault: string, cure: string) => `#!/usr/bin/env bash
. '${root}scripts/chaos/common.sh'
use_local_cluster
for down in $nodes; do
  kv range transfer --to "$down" --pin-for 0 > /dev/null
  kv cluster ${fault} "$down"
  leading=$(leader)
  [[ $leading && $leading != "$down" ]]
  write key "$down"
  expect_value key "$down"
  with_outage "$down" --version && exit 1
  with_outage "$leading" cluster ${cure} "$down"
  until [ "$(kv status -o json | from_json json.status)" = healthy ]; do sleep 1; done
done
echo PASS`

withCurl.each([
  ['kill', 'start'],
  ['pause', 'resume'],
])(
  "the helpers work in a user's script after a %s of each node",
  async (fault, cure) => {
    await using cluster = await TestCluster.up()
    writeFileSync(`${cluster.folder}/own.sh`, ownScript(fault, cure), { mode: 0o755 })
    const output = expect.stringMatching(/(acknowledged write: \d+ ms\n[^]*){3}PASS\n$/)
    expect(runScript('own', cluster, {}, cluster.folder)).toEqual({ status: 0, output })
  },
  WITHIN_MS,
)

test.each([
  ['network-flap', 'iptables'],
  ['leader-kill', 'curl'],
])('%s.sh gives no verdict without %s', async (name, program) => {
  await using cluster = await TestCluster.reserve()
  for (const tool of ['bash', 'date', 'dirname', 'id']) {
    const path = spawnSync('bash', ['-c', `command -v ${tool}`], { encoding: 'utf8' }).stdout.trim()
    symlinkSync(path, `${cluster.folder}/${tool}`)
  }
  const output = `This script needs ${program}.\n`
  expect(runScript(name, cluster, { PATH: cluster.folder })).toEqual({ status: 78, output })
})
