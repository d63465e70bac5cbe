/**
 * Compares the CPU time of an installed `base-kv get` with that of an empty Node process, in alternating rounds. Linux only.
 * Usage: npm run bench:startup -- [--node PATH] [--rounds N] [--base-port PORT]
 */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { root } from './launch/root.mjs'

const TICK_MS = 10

const { values } = parseArgs({
  options: {
    node: { type: 'string', default: process.env.npm_node_execpath ?? process.execPath },
    rounds: { type: 'string', default: '40' },
    'base-port': { type: 'string', default: '17700' },
  },
})
const rounds = Number(values.rounds)
const directory = mkdtempSync(join(tmpdir(), 'base-kv-startup-'))
const command = join(directory, 'package/bin/base-kv.mjs')
const { NODE_EXTRA_CA_CERTS, ...inherited } = process.env
const environment = {
  ...inherited,
  BASE_KV_DATA: join(directory, 'cluster'),
  BASE_KV_ENDPOINTS: [1, 2, 3].map((n) => `127.0.0.1:${Number(values['base-port']) + n}`).join(),
  XDG_CACHE_HOME: join(directory, 'cache'),
}

const run = (args: string[], more: NodeJS.ProcessEnv = {}): string =>
  execFileSync(values.node, args, { env: { ...environment, ...more }, encoding: 'utf8' })

/** User and system time of all children that have ended. */
function childrenCpuMs(): number {
  const stat = readFileSync('/proc/self/stat', 'utf8')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[13]) + Number(fields[14])) * TICK_MS
}

function measure(title: string, more: NodeJS.ProcessEnv): void {
  const get = [command, 'get', 'key']
  const cases = [
    { name: 'node -e 0', args: ['-e', '0'], env: more, totalMs: 0 },
    { name: 'get', args: get, env: more, totalMs: 0 },
    { name: 'get, no code cache', args: get, env: { ...more, NODE_DISABLE_COMPILE_CACHE: '1' }, totalMs: 0 },
  ]
  for (let round = 0; round < rounds; round++) {
    for (const one of cases) {
      const beforeMs = childrenCpuMs()
      run(one.args, one.env)
      one.totalMs += childrenCpuMs() - beforeMs
    }
  }
  console.log(title)
  for (const { name, totalMs } of cases) {
    const ratio = totalMs / (cases[0]?.totalMs ?? 0)
    console.log(`  ${name.padEnd(20)}${(totalMs / rounds).toFixed(0).padStart(5)} ms  ${ratio.toFixed(2)}`)
  }
}

try {
  const pack = ['pack', '--silent', '--ignore-scripts', '--pack-destination', directory]
  const tarball = execFileSync('npm', pack, { cwd: root, encoding: 'utf8' }).trim()
  execFileSync('tar', ['-xzf', tarball], { cwd: directory })
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'))
  run([command, 'cluster', 'up', '--detach', '--base-port', values['base-port']])
  try {
    run([command, 'put', 'key', 'value', '--timeout', '30s'])
    const version = run(['--version']).trim()
    measure(`Node ${version}`, {})
    // Reading these certificates can slow every start, also that of an empty process.
    if (NODE_EXTRA_CA_CERTS) measure(`Node ${version} with NODE_EXTRA_CA_CERTS`, { NODE_EXTRA_CA_CERTS })
  } finally {
    run([command, 'cluster', 'down'])
  }
} finally {
  rmSync(directory, { recursive: true })
}
