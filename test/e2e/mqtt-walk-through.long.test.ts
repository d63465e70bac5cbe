/** docs/mqtt.md as a reader follows it: what is printed there is typed at a terminal, and has to print what the page shows. */
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { isLinuxFor, until } from '@base-kv/test-kit'
import mqtt from 'mqtt'
import { root } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { Terminal } from '../harness/terminal.ts'

interface Step {
  readonly command: string
  /** All that it prints, in any order. `…` at the end of a line: whatever follows there; as a line: whatever else. */
  readonly output: readonly string[]
  /** Some of it is given by chance. */
  readonly isExample: boolean
}

function stepsOf(page: string): Step[] {
  return [...page.matchAll(/((?:[^\n]+\n)+)\n```console\n\$ (.*?)```/gs)].flatMap(([, before = '', block = '']) =>
    block.split('\n$ ').map((step) => {
      const [command = '', ...output] = step.split('\n').filter((line) => line !== '')
      return { command, output, isExample: /for example/i.test(before) }
    }),
  )
}

const WORD = /[^\s;,()]+/g
/** Nodes, processes, stores, ranges and times. */
const GIVEN_BY_CHANCE = /^(n\d|\d{2,}|\d+_\d+|[\da-f]{8}|\d{4}-\d\d-\d\dT.*Z)$/
const WORKER = /^w\d$/

/** Who follows the page takes what was named by chance from his own output, and uses it from there on. */
class Reader {
  /** By what the page has there. */
  readonly #own: Map<string, string>

  constructor(own: Map<string, string>) {
    this.#own = own
  }

  typed(command: string): string {
    return command.replace(WORD, (word) => this.#own.get(word) ?? word)
  }

  /** Resolves once this was printed, and nothing else. */
  sees(step: Step, printed: () => string[]): Promise<true> {
    return until(`"${step.command}" prints what the page shows`, () => this.#compare(step, printed()))
  }

  #compare({ output, isExample }: Step, left: string[]): true {
    for (const line of output.filter((one) => one !== '…')) {
      const at = left.findIndex((one) => this.#isLike(line, one, isExample))
      if (at < 0) throw new Error(`no line like "${line}" among\n${left.join('\n')}`)
      left.splice(at, 1)
    }
    if (!output.includes('…')) expect(left).toEqual([])
    return true
  }

  #isLike(line: string, printed: string, isExample: boolean): boolean {
    const words = line.match(WORD) ?? []
    const others = printed.match(WORD) ?? []
    const isCut = words.at(-1) === '…' && words.pop() !== undefined
    if (isCut ? others.length < words.length : others.length !== words.length) return false
    return words.every((word, i) => this.#isSame(word, others[i]!, isExample))
  }

  #isSame(word: string, printed: string, isExample: boolean): boolean {
    const own = this.#own.get(word)
    if (own !== undefined || !isExample) return (own ?? word) === printed
    if (WORKER.test(word)) return WORKER.test(printed)
    if (!GIVEN_BY_CHANCE.test(word)) return word === printed
    if (!GIVEN_BY_CHANCE.test(printed)) return false
    this.#own.set(word, printed)
    return true
  }
}

const hasMosquitto = spawnSync('mosquitto_sub', ['--help']).error === undefined
if (!hasMosquitto) {
  process.stderr.write('skipped, docs/mqtt.md as it is printed: no mosquitto_sub; Debian has it in mosquitto-clients\n')
}
const canRun = hasMosquitto && isLinuxFor('docs/mqtt.md as it is printed', "util-linux's `script`")
;(canRun ? test : test.skip)('docs/mqtt.md does what it says', async () => {
  await using cluster = await TestCluster.reserve({ env: { ...allStores, BASE_KV_MQTT_HEARTBEAT_MS: '500' } })
  await using terminal = new Terminal(cluster.environment)
  // Skips the launcher, which could rebuild during the tests. The CLI reads the name by which it was started from `_`.
  await terminal.type(`bin/base-kv() { env _=bin/base-kv "${process.execPath}" packages/app/cli/main.mjs "$@"; }`)
  const own = new Map<string, string>()
  for (const at of [0, 1, 2]) {
    const port = cluster.basePort + 71 + at
    own.set(`${1883 + at}`, `${port}`).set(`127.0.0.1:${1883 + at}`, `127.0.0.1:${port}`)
    own.set(`127.0.0.1:${2273 + at}`, `127.0.0.1:${port + 390}`)
  }
  const reader = new Reader(own)
  const [start, ...steps] = stepsOf(readFileSync(join(root, 'docs/mqtt.md'), 'utf8'))
  expect(await terminal.type(`${start!.command} --base-port ${cluster.basePort}`)).toBe(0)
  await reader.sees(start!, () => terminal.lines)

  const subscribed: string[] = []
  const watcher = await mqtt.connectAsync({ host: '127.0.0.1', port: Number(own.get('1885')), reconnectPeriod: 0 })
  await watcher.on('message', (_topic, event) => subscribed.push(String(event))).subscribeAsync('$SYS/+/new/subscribes')
  for (const step of steps) {
    const { command } = step
    const before = terminal.lines.length
    expect([command, await terminal.type(reader.typed(command))]).toEqual([command, 0])
    await reader.sees(step, () => terminal.lines.slice(before))
    if (!command.endsWith(' &')) continue
    // People are slower than that.
    const [, name] = / -[it] (\w+)/.exec(command) ?? []
    await until(`${name} has subscribed`, () => subscribed.some((event) => event.includes(`"${name}"`)))
  }
})
