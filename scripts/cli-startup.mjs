// Compares the CPU time of CLI commands with that of an empty Node process, in alternating rounds. Linux only.
// Run `npm run build` first. Usage: node scripts/cli-startup.mjs [BASE_PORT] [ROUNDS]
import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { root } from './launch/root.mjs'

const [basePort = '17700', rounds = '30'] = process.argv.slice(2)
const TICK_MS = 10

// The files of the package, as an installation has them.
const directory = mkdtempSync(join(tmpdir(), 'base-kv-startup-'))
const launchFiles = ['become', 'die-with-parent', 'installed', 'node-version', 'platform', 'root', 'started-by']
for (const path of ['bin', 'dist', 'proto', 'package.json', ...launchFiles.map((name) => `scripts/launch/${name}.mjs`)])
  cpSync(join(root, path), join(directory, path), { recursive: true })
symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'))

const installed = join(directory, 'bin/base-kv.mjs')
const env = {
  ...process.env,
  BASE_KV_DATA: join(directory, 'cluster'),
  BASE_KV_ENDPOINTS: `127.0.0.1:${Number(basePort) + 1}`,
}
const run = (...args) => execFileSync(process.execPath, args, { env, stdio: ['ignore', 'pipe', 'inherit'] })

/** User and system time of all children that have ended. */
function childrenCpuMs() {
  const stat = readFileSync('/proc/self/stat', 'utf8')
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[13]) + Number(fields[14])) * TICK_MS
}

const cases = [
  { name: 'empty process', args: ['-e', '0'], totalMs: 0 },
  { name: 'get KEY', args: [installed, 'get', 'key'], totalMs: 0 },
  { name: 'get KEY -o json', args: [installed, 'get', 'key', '-o', 'json'], totalMs: 0 },
]
try {
  run(installed, 'cluster', 'up', '--detach', '--nodes', '1', '--base-port', basePort)
  run(installed, 'put', 'key', 'value')
  for (let round = 0; round < Number(rounds); round++) {
    for (const one of cases) {
      const beforeMs = childrenCpuMs()
      run(...one.args)
      one.totalMs += childrenCpuMs() - beforeMs
    }
  }
} finally {
  try {
    run(installed, 'cluster', 'down')
  } finally {
    rmSync(directory, { recursive: true })
  }
}

// Node 20 reads these certificates at every start, which triples the time of an empty process.
console.log(`Node ${process.version}, NODE_EXTRA_CA_CERTS ${env.NODE_EXTRA_CA_CERTS ? 'set' : 'not set'}`)
for (const { name, totalMs } of cases) {
  const ms = (totalMs / Number(rounds)).toFixed(0)
  console.log(`${name.padEnd(16)} ${ms.padStart(4)} ms  ${(totalMs / cases[0].totalMs).toFixed(2)}`)
}
