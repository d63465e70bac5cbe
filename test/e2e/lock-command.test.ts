/** The processes of `base-kv lock` and `base-kv elect`. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { stripVTControlCharacters } from 'node:util'
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals'
import { isLinuxFor, until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { still, TestCluster } from '../harness/cluster.ts'

/** A child that ignores SIGTERM, an orphan with an empty environment, a daemon, and the command itself. */
const FAMILY = `(trap '' TERM; exec sleep 600) & echo $!; (env -i /bin/sleep 600 & echo $!); setsid sleep 600 & echo $!; echo $$; wait`

let cluster: TestCluster
const started: number[] = []
beforeAll(async () => void (cluster = await TestCluster.start({ nodes: 1, env: still })))
afterEach(() => {
  for (const pid of started.splice(0).filter(isRunning)) process.kill(pid, 'SIGKILL')
})
afterAll(() => cluster?.close())

function isRunning(pid: number): boolean {
  try {
    return !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
  } catch {
    return false
  }
}

async function hold(name: string, script: string, count: number) {
  const holder = cluster.spawn(['lock', name, '--ttl', '5s', '--', 'sh', '-c', script])
  await until('the command runs', () => holder.stdout.split('\n').length > count)
  const pids = holder.stdout.trim().split('\n').map(Number)
  started.push(...pids)
  return { holder, pids }
}

const onLinux = isLinuxFor('lock commands', '/proc') ? test : test.skip

onLinux.each(['SIGTERM', 'SIGQUIT', 'SIGKILL', 'SIGSTOP'] as const)(
  'after %s, the command and all its children have ended when the next holder starts',
  async (signal) => {
    const { holder, pids } = await hold(signal, FAMILY, 4)
    expect(pids.filter(isRunning)).toHaveLength(4)
    const next = cluster.kv.lock(signal)
    holder.child.kill(signal)
    await using _lock = await next
    expect(pids.filter(isRunning)).toEqual([])
    holder.child.kill('SIGCONT')
    expect((await holder.ended).code).not.toBe(0)
  },
)

onLinux('a command that exits takes its background jobs with it, but not a daemon', async () => {
  const daemon = `setsid sh -c 'echo $$; exec sleep 600 >&- 2>&-' | head -1 &`
  const { holder, pids } = await hold('exit', `sleep 600 & echo $!; echo "$(${daemon})"`, 2)
  expect(await holder.ended).toMatchObject({ code: 0, stderr: expect.stringContaining('background') })
  expect(pids.map(isRunning)).toEqual([false, true])
})

onLinux.each(['Ctrl-C', 'kill'])('on a terminal, the command gets one SIGINT for one %s', async (how) => {
  const program = `let count = 0
    process.on('SIGINT', () => count++ || setTimeout(() => (console.log('signals', count), process.exit()), 1500))
    console.log('parent', process.ppid)
    setInterval(() => {}, 1000)`
  const env = { ...process.env, ...cluster.environment, SHELL: '/bin/sh', NODE: process.execPath, PROGRAM: program }
  const line = 'exec "$NODE" packages/app/cli/main.mjs lock terminal --timeout 60s -- "$NODE" -e "$PROGRAM"'
  const terminal = spawn('script', ['--quiet', '--flush', '--command', line, '/dev/null'], { cwd: root, env })
  let output = ''
  terminal.stdout.setEncoding('utf8').on('data', (text) => (output += stripVTControlCharacters(text)))
  await until('the command runs', () => /parent \d+\s/.test(output))
  if (how === 'Ctrl-C') terminal.stdin.write('\x03')
  else process.kill(Number(/parent (\d+)/.exec(output)![1]), 'SIGINT')
  await once(terminal, 'close')
  expect(output).toContain('signals 1')
})

test('elect leads until it is stopped, and --observe prints each leader', async () => {
  const observer = cluster.spawn(['elect', 'leader', '--observe'])
  await until('the observer runs', () => observer.stdout !== '')
  const first = cluster.spawn(['elect', 'leader', 'ada'])
  await until('the first candidate leads', () => first.stdout.includes('ada'))
  const second = cluster.run(['elect', 'leader', 'zoe', '--', 'sh', '-c', 'echo $BASE_KV_LOCK_TOKEN'])
  expect((await cluster.run(['elect', 'leader', '--wait', '0', '--', 'echo', 'ran'])).code).toBe(3)
  first.child.kill('SIGTERM')
  expect((await first.ended).code).toBe(0)
  const token = Number((await second).stdout)
  await until('the observer has seen both', () => observer.stdout.split('\n').length > 5)
  const lines = observer.stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  expect(lines.map(({ leader }) => leader)).toEqual([null, 'ada', null, 'zoe', null])
  expect(lines[3].token).toBe(token)
  observer.child.kill('SIGTERM')
  await observer.ended
})
