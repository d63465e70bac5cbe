/** Runs every shell block of the operator guides, with their configuration files: all four services, TLS and roles. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { freeBasePort } from '@base-kv/test-kit'
import { ownEnvironment, root } from '../harness/cli.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const TIMEOUT_MS = 600_000

const hasCurl = spawnSync('curl', ['--version']).status === 0
if (!hasCurl) process.stderr.write('skipped, the guides: curl is not on PATH\n')
const withCurl = hasCurl ? test : test.skip

function blocksOf(guide: string) {
  return readFileSync(join(root, 'docs', guide), 'utf8')
    .split(/^## /m)
    .flatMap((section) =>
      [...section.matchAll(/^```(\w+)\n(.*?)^```$/gms)].map(([, language, text], at) => ({
        name: `${guide}: ${section.split('\n')[0]} ${at + 1}`,
        language,
        text: text!.replaceAll(/\/(etc|var)\//g, './$1/'),
      })),
    )
}
const commandsOf = (guide: string) => blocksOf(guide).filter(({ language }) => language === 'sh')

const ADMIN_TLS = '--cacert certs/ca.crt --cert certs/admin.crt --key certs/admin.key'
const reaches = (state: string, nodes: number) =>
  `until [[ $(for i in 1 2 3 4; do curl -s ${ADMIN_TLS} https://n$i.example.com:8091/cluster/health && break; done) == *'"${state}: ${nodes} of ${nodes} '* ]]; do sleep 0.2; done`
const healthy = (nodes: number) => reaches('healthy', nodes)
const INTACT = 'test "$(base-kv get greeting)" = hello'

/** What to check after a block, or to bring about for the next one. */
const after: Record<string, string> = {
  'monitoring.md: Check health 1': `test "$(curl -so /dev/null -w '%{http_code}' --cacert certs/ca.crt https://n1.example.com:8091/cluster/health)" = 401`,
  'operations.md: Restart or upgrade 2': 'wait_ready n2; base-kv node undrain --machine m2',
  'operations.md: Add a node 1': healthy(4),
  'operations.md: Remove a node 1': healthy(3),
  'operations.md: Replace a node or its disk 1': `${healthy(3)}; ${INTACT}`,
  'backup.md: Create and verify 1': 'base-kv put greeting overwritten',
  'backup.md: Restore 1': `${healthy(3)}; ${INTACT}; ssh n2 systemctl kill; ssh n3 systemctl kill`,
  'backup.md: Lost quorum 1': `${reaches('degraded', 1)}; ${INTACT}`,
  'backup.md: Lost quorum 2': `${healthy(3)}; ${INTACT}`,
}

withCurl(
  'the commands in the guides work as written',
  async () => {
    const [certificates, ...security] = commandsOf('security.md')
    const deploy = commandsOf('deploy.md')
    // The advice on sizing comes first in its guide, but its commands need a running cluster.
    const sizing = deploy.filter(({ name }) => name.startsWith('deploy.md: Sizing'))
    const blocks = [
      certificates!,
      ...deploy.filter((block) => !sizing.includes(block)),
      ...sizing,
      ...security,
      ...commandsOf('upgrade.md'),
      ...commandsOf('monitoring.md'),
      ...commandsOf('operations.md'),
      // backup.serial.test.ts runs the pipeline, which needs further tools.
      ...commandsOf('backup.md').filter(({ text }) => !text.includes('rclone')),
    ]
    expect(blocks.map(({ name }) => name)).toEqual(expect.arrayContaining(Object.keys(after)))

    const folder = temporaryFolder()
    for (const { language, text } of blocksOf('deploy.md')) {
      if (language !== 'sh') writeFileSync(join(folder.path, /^# (\S+)/.exec(text)![1]!), text)
    }
    const script = [
      readFileSync(join(root, 'test/harness/guide-hosts.sh'), 'utf8'),
      ...blocks.map(({ name, text }) => `echo "== ${name} ($SECONDS s)"\n${text}${after[name] ?? ''}`),
    ]
    const shell = spawn('bash', ['-ec', script.join('\n')], {
      cwd: folder.path,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: TIMEOUT_MS,
      env: {
        PATH: process.env.PATH,
        BASE_KV_SUPERVISOR: ownEnvironment().BASE_KV_SUPERVISOR,
        HOSTS: join(folder.path, 'hosts'),
        NODE_BINARY: process.execPath,
        CLI_MAIN: join(root, 'packages/app/cli/main.mjs'),
        BASE_PORT: String(await freeBasePort(4)),
      },
    })
    let output = ''
    for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (chunk: Buffer) => (output += String(chunk)))
    const closed = once(shell, 'close')
    const [code] = await once(shell, 'exit')
    try {
      process.kill(-shell.pid!, 'SIGKILL')
    } catch {
      // No node was left in the shell's process group.
    }
    await closed
    folder.remove()

    expect(code === 0 ? '' : `exit code ${code}\n${output.slice(-4_000)}`).toBe('')
    expect(output.match(/.*\nFAILED: .*/g)).toBeNull()
  },
  TIMEOUT_MS + 30_000,
)
