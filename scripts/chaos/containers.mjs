// The nodes of docker-compose.yml are killed, paused and restarted while writers go on; then every key must hold what was
// acknowledged last, or what was sent behind it. Runs as a container beside them: `docker-compose --profile chaos run --rm chaos`.
// The engine is asked over its socket, by HTTP: https://docs.docker.com/reference/api/engine
import { request } from 'node:http'
import { hostname } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { openClient } from 'base-kv/client'

const [, , asked = '60'] = process.argv
const seconds = Number(asked)
if (!/^\d+$/.test(asked) || seconds === 0) {
  console.error(
    `error BAD_REQUEST: "${asked}" is no number of seconds; for example: docker-compose --profile chaos run --rm chaos 60`,
  )
  process.exit(2)
}
const WRITERS = 8
const HEALED_WITHIN_MS = 60_000

function engine(method, path) {
  return new Promise((resolve, reject) => {
    const call = request({ socketPath: '/var/run/docker.sock', method, path }, async (reply) => {
      const text = (await reply.toArray()).join('')
      if (reply.statusCode >= 400) reject(new Error(`${method} ${path}: ${text}`))
      else resolve(text && JSON.parse(text))
    })
    call.on('error', reject).end()
  })
}

const project = 'com.docker.compose.project'
const { Config } = await engine('GET', `/containers/${hostname()}/json`)
const filters = JSON.stringify({ label: [`${project}=${Config.Labels[project]}`, 'com.docker.compose.oneoff=False'] })
const nodes = (await engine('GET', `/containers/json?all=1&filters=${encodeURIComponent(filters)}`))
  .map(({ Id, State, Labels }) => ({ id: Id, state: State, name: Labels['com.docker.compose.service'] }))
  .filter(({ name }) => /^n\d$/.test(name))
if (nodes.length === 0 || nodes.some(({ state }) => state !== 'running')) {
  const states = nodes.map(({ name, state }) => `${name}: ${state}`).join(', ') || 'there are none'
  console.error(`error UNREACHABLE: all nodes must be running (${states}); start them with docker-compose up -d`)
  process.exit(69)
}
const tell = (node, what) => engine('POST', `/containers/${node.id}/${what}`)

const any = (list) => list[Math.floor(Math.random() * list.length)]
const awhile = () => pause(500 + Math.random() * 4_000)
const faults = {
  async kill(node) {
    await tell(node, 'kill')
    await awhile()
    await tell(node, 'start')
  },
  async pause(node) {
    await tell(node, 'pause')
    await awhile()
    await tell(node, 'unpause')
  },
  restart: (node) => tell(node, 'restart'),
  async 'kill all'() {
    await Promise.all(nodes.map((node) => tell(node, 'kill')))
    await Promise.all(nodes.map((node) => tell(node, 'start')))
  },
}

const endpoints = nodes.map(({ name }) => `${name}:770${name.slice(1)}`)
const client = openClient({ endpoints, timeoutMs: 5_000 })
const run = Date.now()
let isOver = false
let written = 0
let acknowledgedMs = 0
let outageMs = 0

/** One key, one writer: it holds what was acknowledged last or something newer. */
async function write(number) {
  const key = `chaos/${run}/${number}`
  let acknowledged = 0
  let sent = 0
  while (!isOver) {
    try {
      await client.put(key, String(++sent))
      acknowledged = sent
      written++
      outageMs = Math.max(outageMs, performance.now() - acknowledgedMs)
      acknowledgedMs = performance.now()
    } catch (thrown) {
      if (thrown.name !== 'KvError') throw thrown
    }
    await pause(20)
  }
  return { key, acknowledged, sent }
}

/** Nodes that start refuse connections at first. */
async function readWhenHealed(key) {
  for (const untilMs = Date.now() + HEALED_WITHIN_MS; ; await pause(200)) {
    try {
      return Number(Buffer.from((await client.get(key)) ?? '0').toString())
    } catch (thrown) {
      if (thrown.name !== 'KvError' || Date.now() > untilMs) throw thrown
    }
  }
}

await readWhenHealed('chaos')
console.log(`chaos: ${seconds} s against ${nodes.map(({ name }) => name).join(', ')}`)
const writers = Array.from({ length: WRITERS }, (_, number) => write(number))
const counts = {}
// The current fault is ended first, so that no node stays paused or dead.
let isInterrupted = false
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => (isInterrupted = true))
for (const untilMs = Date.now() + seconds * 1_000; Date.now() < untilMs && !isInterrupted;) {
  const [name, node] = [any(Object.keys(faults)), any(nodes)]
  console.log(name === 'kill all' ? name : `${name} ${node.name}`)
  counts[name] = (counts[name] ?? 0) + 1
  outageMs = 0
  acknowledgedMs = performance.now()
  await faults[name](node)
  await awhile()
  const waitingMs = performance.now() - acknowledgedMs
  const outage = waitingMs > outageMs ? `at least ${Math.round(waitingMs)}` : Math.round(outageMs)
  console.log(`  longest time without an acknowledged write: ${outage} ms`)
}
if (isInterrupted) process.exit(130)
isOver = true

const lost = []
for (const { key, acknowledged, sent } of await Promise.all(writers)) {
  const found = await readWhenHealed(key)
  if (found < acknowledged || found > sent) lost.push(`${key} holds ${found}, ${acknowledged} was acknowledged`)
}
client.close()
for (const one of lost) console.log(`BROKEN: ${one}`)
const text = Object.entries(counts).map(([name, count]) => `${name} ${count}`)
const isFine = lost.length === 0 && written >= seconds
console.log(`verdict: ${isFine ? 'PASS' : 'FAIL'} ${written} acknowledged writes; ${text.join(', ')}`)
process.exit(isFine ? 0 : 1)
