/** Every command line of the releases since 0.2.0 still means the same. */
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from '@jest/globals'
import type { Command, Option } from 'commander'
import { program } from '../../packages/app/cli/src/program.ts'
import { runCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { buildRelease, hasRelease, isMixedWith, releaseOf, releasesSince } from '../harness/released.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

/** The parsed flags of 0.2.0 that now reach a command under another name. */
const RENAMED: Readonly<Record<string, string>> = {
  'range recover store': 'node',
  'mqtt start cert': 'listenerCert',
  'mqtt start key': 'listenerKey',
}

/** Nodes no longer run the stock LevelDB. */
const REMOVED = 'node build-leveldb --remove'

const leavesOf = (command: Command, path: string[] = []): { path: string[]; command: Command }[] =>
  command.commands.length === 0
    ? [{ path, command }]
    : command.commands.flatMap((child) =>
        [child.name(), ...child.aliases()].flatMap((name) => leavesOf(child, [...path, name])),
      )

/** The ways to give an option under this name: one for each value if it has a list of choices. */
const usesOf = (option: Option, name = option.long ?? ''): string[][] =>
  option.required || option.optional
    ? (option.argChoices ?? [`value-of${option.long}`]).map((value) => [name, value])
    : [[name]]

/** What the action would be called with. */
function parse(root: Command, line: readonly string[]): { args: unknown[]; flags: Record<string, unknown> } {
  let chosen = root
  for (const { command } of leavesOf(root)) command.action(() => void (chosen = command))
  // These hooks contact a cluster.
  for (const group of root.commands) Reflect.set(group, '_lifeCycleHooks', {})
  root.parse(line, { from: 'user' })
  // A command that took one name may now take several.
  return { args: chosen.processedArgs.flat(), flags: chosen.opts() }
}

for (const { version, commit } of releasesSince('0.2.0').filter(isMixedWith)) {
  ;(hasRelease(commit) ? test : test.skip)(
    `every command and option of ${version} is parsed as before`,
    async () => {
      const checkout = await buildRelease(commit)
      const newNames = version === '0.2.0' ? RENAMED : {}
      const released: { program: typeof program } = await import(join(checkout, 'packages/app/cli/dist/program.js'))
      const leaves = leavesOf(released.program({ exitCode: 0 }))
      expect(leaves.length).toBeGreaterThan(80)
      for (const { path, command } of leaves) {
        const required = [
          ...command.registeredArguments.map((argument) => argument.argChoices?.[0] ?? argument.name()),
          ...command.options.filter(({ mandatory }) => mandatory).flatMap((option) => usesOf(option)[0]!),
        ]
        const spellings = command.options.flatMap((option) =>
          [option.long, option.short].flatMap((name) => (name ? usesOf(option, name) : [])),
        )
        for (const words of [[], ...spellings]) {
          const line = [...path, ...required, ...words]
          if (line.join(' ') === REMOVED) continue
          const { args, flags } = parse(released.program({ exitCode: 0 }), line)
          // `version` declared this default, but replaced it when it ran.
          if (path[0] === 'version' && flags.timeout === '5s') flags.timeout = '500ms'
          const renamed = Object.entries(flags).map(([name, value]) => [
            newNames[[...path, name].join(' ')] ?? name,
            value,
          ])
          expect({ line, ...parse(program({ exitCode: 0 }), line) }).toMatchObject({
            line,
            args,
            flags: Object.fromEntries(renamed),
          })
        }
      }
    },
    600_000,
  )
}

if (isMixedWith(releaseOf('0.2.0')))
  (hasRelease(releaseOf('0.2.0').commit) ? describe : describe.skip)('the CLI of 0.2.0', () => {
    let checkout: string
    beforeAll(async () => void (checkout = await buildRelease(releaseOf('0.2.0').commit)), 600_000)

    test('renamed commands and options give the same output and exit code', async () => {
      const env = { BASE_KV_STORES: 'kv.store,dist.worker,inbox.store,retain.store' }
      await using cluster = await TestCluster.start({ nodes: 1, env })
      using folder = temporaryFolder()
      await cluster.kv.put('a', '1')
      for (const [line, exitCode] of [
        ['inbox list', 0],
        ['inbox show phone', 3],
        ['inbox del phone', 3],
        ['sub match home/lamp', 0],
        ['retain list', 0],
        ['retain get home/lamp', 3],
        ['retain del home/lamp', 3],
        ['--store kv.store get a', 0],
        ['get a --store inbox.store', 2],
        ['range recover --store n9 --accept-data-loss', 3],
        [`restore ${folder.path}`, 78],
        [`mqtt start --tls 127.0.0.1:1 --cert ${folder.path}/absent --key ${folder.path}/absent`, 78],
      ] as const) {
        const run = async (options: { checkout?: string }) => {
          const all = { env: { BASE_KV_ENDPOINTS: cluster.endpoints.join() }, ...options }
          const { code, stdout, stderr } = await runCli(line.split(' '), all)
          // A hint names the current form of a command, and an earlier release warns of the harness's later settings.
          return {
            line,
            code,
            stdout,
            error: stderr.replaceAll(/^warning: .*: unknown setting, ignored.*\n/gm, '').split(';')[0],
          }
        }
        const before = await run({ checkout })
        expect(await run({})).toEqual({ ...before, code: exitCode })
        expect(before.code).toBe(exitCode)
      }
    })
  })
