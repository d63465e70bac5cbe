/** docker-compose.yml for real: three nodes and three brokers, some of them killed. Needs an engine, and the ports that the file publishes. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'
import { stripVTControlCharacters } from 'node:util'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import mqtt from 'mqtt'
import { root, runCli } from '../harness/cli.ts'
import { codeBlocks, patternOf, stepsOf } from '../harness/listings.ts'
import { Terminal } from '../harness/terminal.ts'

const BUILD_MS = 8 * 60_000
const PORTS = [7701, 7702, 7703, 7704, 8091, 8092, 8093, 8094, 1883, 1884, 1885, 2273, 2274, 2275]
/** The page says that the balancers can wait ten minutes for a node. */
const REPEAT_MS = 660_000
const PROJECT = 'base-kv-test'

// For docker-compose.yml: where the engine listens.
const DOCKER_SOCKET = process.env.DOCKER_HOST?.replace('unix://', '') ?? '/var/run/docker.sock'

const compose = (...args: readonly string[]): string =>
  execFileSync('docker-compose', ['-p', PROJECT, ...args], {
    cwd: root,
    env: { ...process.env, DOCKER_SOCKET },
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  })

async function whyNot(): Promise<string | null> {
  if (process.platform !== 'linux') return "only Linux has util-linux's `script`"
  try {
    execFileSync('docker', ['info'], { stdio: 'ignore', timeout: 10_000 })
    execFileSync('docker-compose', ['version'], { stdio: 'ignore', timeout: 10_000 })
    for (const tool of ['curl', 'jq']) execFileSync(tool, ['--version'])
  } catch {
    return 'docker, docker-compose, curl or jq is missing, or the Docker engine does not run'
  }
  const taken = await Promise.all(PORTS.map(isTaken))
  return taken.includes(true) ? `one of the ports ${PORTS.join(', ')} is taken` : null
}

function isTaken(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1')
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false))
    socket.on('connect', () => socket.destroy())
  })
}

const why = await whyNot()
if (why !== null) process.stderr.write(`skipped, nodes as containers: ${why}\n`)

;(why === null ? describe : describe.skip)('nodes as containers', () => {
  beforeAll(() => {
    compose('build')
  }, BUILD_MS)
  // A walk that fails halfway leaves its fourth node running.
  beforeEach(() => {
    compose('--profile', 'mqtt', '--profile', 'grow', 'down', '-v')
  }, 60_000)
  afterAll(() => {
    compose('--profile', 'mqtt', '--profile', 'grow', 'down', '-v', '--rmi', 'local')
  }, 60_000)

  test('docs/break-it.md prints what it shows', async () => {
    // Compose's cursor movements would hide the end of a command from the harness.
    await using terminal = new Terminal({ COMPOSE_PROJECT_NAME: PROJECT, DOCKER_SOCKET })
    await terminal.type('docker-compose() { command docker-compose --ansi never "$@"; }')
    const steps = codeBlocks(readFileSync(`${root}docs/break-it.md`, 'utf8'), 'console').flatMap(stepsOf)
    expect(steps.at(-1)?.command).toContain('down -v')
    for (const { command, listing } of steps) {
      const check = async () => {
        const before = terminal.lines.length
        const code = await terminal.type(command, BUILD_MS)
        const printed = terminal.lines.slice(before).map((line) => `${stripVTControlCharacters(line)}\n`)
        // The page omits the output of some commands. The command is included so that a failure names it.
        expect(`${command}\n${printed.join('')}`).toMatch(patternOf(`${command}\n${listing || '…\n'}`))
        expect({ command, failed: code !== 0 }).toEqual({ command, failed: listing.startsWith('error') })
        return true
      }
      await (command.includes('# repeat') ? until(command, check, REPEAT_MS) : check())
    }
  }, 1_800_000)

  test('serve on the published ports, survive a killed one, and stop on request', async () => {
    compose('up', '-d')
    const healthy = () => compose('ps').match(/\(healthy\)/g)?.length === 3
    await until('all containers are healthy', healthy, 90_000)
    expect(await runCli(['put', 'greeting', 'hello'])).toMatchObject({ code: 0 })

    compose('kill', 'n1')
    expect(() => compose('--profile', 'chaos', 'run', '--rm', 'chaos')).toThrow(/must be running .*n1: exited/)
    expect(await runCli(['put', 'still', 'here'])).toMatchObject({ code: 0 })
    expect(await runCli(['get', 'greeting'])).toMatchObject({ code: 0, stdout: 'hello\n' })

    compose('up', '-d', 'n1')
    await until('the killed one is back', healthy, 90_000)
    expect(await runCli(['get', 'greeting'])).toMatchObject({ code: 0, stdout: 'hello\n' })
    compose('stop')
    expect(compose('logs', 'n2')).toContain('"msg":"stopped"')
  }, 300_000)

  test('the mqtt profile adds healthy brokers, whose sessions survive a killed broker and node', async () => {
    const withBrokers = (...args: string[]) => compose('--profile', 'mqtt', ...args)
    withBrokers('up', '-d')
    await until('all containers are healthy', () => withBrokers('ps').match(/\(healthy\)/g)?.length === 6, 90_000)
    const session = { host: '127.0.0.1', clientId: 'phone', clean: false, reconnectPeriod: 0 }
    const first = await mqtt.connectAsync({ ...session, port: 1883 })
    await first.subscribeAsync('home/#', { qos: 1 })
    await first.endAsync()
    const publisher = await mqtt.connectAsync({ host: '127.0.0.1', port: 1884, reconnectPeriod: 0 })
    await publisher.publishAsync('home/lamp', 'on', { qos: 1 })
    await publisher.endAsync()

    withBrokers('kill', 'b1', 'n1')
    await until('b3 is ready', async () => (await fetch('http://127.0.0.1:2275/readyz')).ok)
    const received: string[] = []
    const second = mqtt.connect({ ...session, port: 1885 }).on('message', (_topic, text) => received.push(String(text)))
    await until('the queued message arrives', () => received.length > 0).finally(() => second.end(true))
    expect(received).toEqual(['on'])
    withBrokers('stop')
    expect(withBrokers('logs', 'b2')).toMatch(/"msg":"stopped"/)
  }, 300_000)
})
