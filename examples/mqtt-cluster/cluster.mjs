// A cluster of three nodes and three brokers on it, until Ctrl-C. docs/mqtt.md has a walk-through.
//   npm run mqtt                                                 # in a clone
//   node node_modules/base-kv/examples/mqtt-cluster/cluster.mjs  # in a project that has installed base-kv and aedes
import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'

const { values } = parseArgs({
  options: {
    port: { type: 'string', default: '1883' },
    'base-port': { type: 'string', default: '7700' },
    data: { type: 'string', default: '.base-kv-mqtt' },
    heartbeat: { type: 'string', default: '2000' },
    help: { type: 'boolean', default: false },
  },
})
if (values.help) {
  console.log('npm run mqtt -- [--port 1883] [--base-port 7700] [--data .base-kv-mqtt] [--heartbeat 2000]')
  process.exit(0)
}
const here = fileURLToPath(new URL('.', import.meta.url))
const inPackage = (path) => fileURLToPath(new URL(path, import.meta.resolve('base-kv/package.json')))
// In a clone, bin/base-kv.mjs compiles changed sources first, and a compile error must not keep the cluster from stopping.
const cli = ['packages/app/cli/main.mjs', 'bin/base-kv.mjs'].map(inPackage).find(existsSync)
const data = resolve(values.data)
// In a session of its own: Ctrl-C is for this process, which then stops everything in order.
const cluster = (...args) =>
  new Promise((done) => {
    const child = spawn(process.execPath, [cli, 'cluster', ...args, '--data', data], {
      stdio: 'inherit',
      detached: true,
    })
    child.on('exit', (code) => done(code ?? 1))
  })

let isStopping = false
let isServing = false
let started = []
const stop = async (exitCode = 0) => {
  if (isStopping) return
  isStopping = true
  for (const { child } of started) child.kill('SIGTERM')
  await Promise.all(started.map(({ ended }) => ended))
  await isUp
  process.exit((await cluster('down')) || exitCode)
}
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => void stop())

mkdirSync(data, { recursive: true })
const isUp = cluster('up', '--detach', '--base-port', values['base-port'])
const code = await isUp
if (code !== 0) process.exit(code)
if (isStopping) await new Promise(() => {})
const { nodes } = JSON.parse(readFileSync(join(data, 'cluster.json'), 'utf8'))
const endpoints = nodes.map(({ rpc }) => rpc).join(',')

started = [1, 2, 3].map((number) => {
  const [id, port] = [`b${number}`, String(Number(values.port) + number - 1)]
  const args = ['--id', id, '--port', port, '--endpoints', endpoints, '--heartbeat', values.heartbeat]
  const child = spawn(process.execPath, [join(here, 'broker.mjs'), ...args], { stdio: ['ignore', 'pipe', 'inherit'] })
  const again = `node ${relative('.', join(here, 'broker.mjs'))} ${args.join(' ')}`
  const ended = new Promise((done) => {
    child.on('exit', (code, signal) => {
      if (isServing && !isStopping) console.log(`${id} exited (${signal ?? `exit code ${code}`}); to restart: ${again}`)
      done()
    })
  })
  const serves = new Promise((done) => child.stdout.once('data', done))
  return { id, port, child, ended, ready: Promise.race([serves, ended]) }
})
await Promise.all(started.map(({ ready }) => ready))
const failed = started.filter(({ child }) => child.exitCode !== null || child.signalCode !== null)
if (failed.length > 0 && !isStopping) {
  console.error(`${failed.map(({ id }) => id).join(', ')} did not start; stopping the cluster`)
  void stop(1)
}
if (isStopping) await new Promise(() => {})
isServing = true
const brokers = started.map(({ id, port, child }) => ({ name: id, pid: child.pid, address: `127.0.0.1:${port}` }))
writeFileSync(join(data, 'brokers.json'), JSON.stringify({ brokers }, null, 2))

console.log('\nBROKER  ADDRESS         PID')
for (const { name, address, pid } of brokers) console.log(`${name}      ${address}  ${pid}`)
console.log(`
try next (Debian package mosquitto-clients):
  mosquitto_sub -p ${values.port} -i phone -c -q 1 -t 'home/#' -v
  mosquitto_pub -p ${Number(values.port) + 1} -q 1 -t home/lamp -m on
  kill -9 ${brokers[0].pid}
Ctrl-C stops everything; data is kept in ${values.data}`)
