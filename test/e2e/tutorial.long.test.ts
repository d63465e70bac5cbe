/** Types the commands of the README and of docs/tutorial.md at a terminal, as they stand on those pages. */
import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { expect, test } from '@jest/globals'
import { isLinuxFor, until } from '@base-kv/test-kit'
import { root, startCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { codeBlocks, patternOf, stepsOf } from '../harness/listings.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { Terminal } from '../harness/terminal.ts'

const hasCurl = spawnSync('curl', ['--version']).status === 0
if (!hasCurl) process.stderr.write('skipped, the tutorial: curl is not on PATH\n')
const withCurl = hasCurl && isLinuxFor('the tutorial', "util-linux's `script`") ? test : test.skip

/** A page's code blocks of one language, with the cluster's ports and folder in place of the defaults. */
function blocksOf(page: string, language: string, cluster: TestCluster): string[] {
  const text = readFileSync(join(root, page), 'utf8')
    .replaceAll(/127\.0\.0\.1:770(\d)/g, (_, digit) => cluster.rpcAddress(`n${digit}`))
    .replaceAll(/127\.0\.0\.1:809(\d)/g, (_, digit) => cluster.adminAddress(`n${digit}`))
    .replaceAll('rm -r .base-kv', `rm -r ${cluster.folder}`)
    .replaceAll('cluster up', `cluster up --base-port ${cluster.basePort}`)
  return codeBlocks(text, language)
}

/** Expects the command to succeed. @returns the lines that it printed, each with a newline */
async function run(terminal: Terminal, command: string): Promise<string> {
  const before = terminal.lines.length
  const code = await terminal.type(command)
  const printed = terminal.lines.slice(before).map((line) => `${stripVTControlCharacters(line)}\n`)
  expect(code === 0 ? '' : `${command}: exit code ${code}\n${printed.join('')}`).toBe('')
  return printed.join('')
}

/** Skips the time that npx and the launcher add to every command. foreground.test.ts runs the real npx. */
const NPX = `npx() { test "$1" = base-kv && "${process.execPath}" "${root}packages/app/cli/main.mjs" "\${@:2}"; }`

withCurl('the quick start of the README works as written', async () => {
  await using cluster = await TestCluster.up()
  await using terminal = new Terminal(cluster.environment)
  const steps = blocksOf('README.md', 'console', cluster).flatMap(stepsOf)
  // The example's file has the default ports, so the page's copy of it runs instead.
  const example = 'examples/quick-start/stock.mjs'
  const read = (path: string): string => readFileSync(join(root, path), 'utf8')
  expect(codeBlocks(read('README.md'), 'js')).toEqual([read(example)])
  // `npm start` does not build the files to which `base-kv/client` resolves.
  expect(steps.map(({ command }) => command)).toContain(`npm run --silent build && node ${example}`)
  using programs = temporaryFolder()
  writeFileSync(join(programs.path, 'example'), blocksOf('README.md', 'js', cluster)[0]!)
  const fromPage = `--input-type=module < ${programs.path}/example`
  // The page supposes that n1 leads, and that n2 takes over.
  let killed = 'n1'
  const type = async (command: string) => {
    const printed = await run(terminal, command.replace('start n1', `start ${killed}`).replace(example, fromPage))
    killed = /^killed (n\d)/m.exec(printed)?.[1] ?? killed
    return printed
  }
  const shown = (listing: string) =>
    patternOf(
      listing
        .replaceAll(/\bn1\b/g, killed)
        .replace(cluster.rpcAddress('n1'), cluster.rpcAddress(killed))
        // This cluster runs none of the three MQTT services.
        .replace('4 of 4 ranges', '1 of 1 ranges')
        .replaceAll(/(?<=led by )n2|\d+(?= s left)/g, '…'),
    )
  for (const { command, listing } of steps) {
    const check = async () => {
      expect(await type(command)).toMatch(shown(listing))
      return true
    }
    // A reader types more slowly than gossip spreads the failure.
    await (/status|why/.test(command) ? until(command, check) : check())
  }

  // The first block has `npm start`, for which the cluster above stands in.
  const [, load, growth, cleanUp] = blocksOf('README.md', 'sh', cluster).map((block) => block.trimEnd())
  const loading = startCli(load!.replace('bin/base-kv ', '').split(' '), { env: cluster.environment })
  try {
    await until('the load writes', async () => (await cluster.kv.count({ prefix: 'base-kv-load/' })) > 0)
    // The same commands work under load, where their output varies.
    let printed = ''
    for (const { command } of steps) printed += await type(command)
    for (const command of growth!.split('\n')) printed += await run(terminal, `${command}\necho`)
    expect(printed).toMatch(/^hello$[^]*range-split[^]*"hostId"/m)
    expect(loading.child.exitCode).toBeNull()
  } finally {
    loading.child.kill('SIGINT')
    await loading.ended
  }
  expect(await run(terminal, cleanUp!)).toContain('stopped n1, n2, n3, n4')
})

withCurl('the tutorial prints what it shows', async () => {
  await using cluster = await TestCluster.reserve()
  // A link to this clone stands in for the installation, which package.long.test.ts covers.
  using project = temporaryFolder()
  mkdirSync(join(project.path, 'node_modules'))
  symlinkSync(root, join(project.path, 'node_modules/base-kv'))
  for (const program of blocksOf('docs/tutorial.md', 'js', cluster)) {
    writeFileSync(join(project.path, /^\/\/ (\S+)/.exec(program)![1]!), program)
  }
  await using terminal = new Terminal(cluster.environment)
  await run(terminal, `cd ${project.path}; ${NPX}`)

  const steps = blocksOf('docs/tutorial.md', 'console', cluster).flatMap(stepsOf)
  // The page supposes that n3 leads.
  let killed: string | undefined
  for (const { command, listing } of steps) {
    const printed = await run(terminal, command.replace('start n3', `start ${killed}`))
    killed ??= /^killed (n\d)/m.exec(printed)?.[1]
    expect(printed).toMatch(patternOf(listing.replace('killed n3', `killed ${killed}`)))
  }
  expect(killed).toBeDefined()
})
