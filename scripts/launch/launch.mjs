// Every npm script runs through here, with built-ins alone. It installs when the lock file changed, builds when a source
// changed, and then becomes the real command, so that signals reach it. What each command is stands in one table below.
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ensureBuilt } from './build.mjs'
import { become } from './become.mjs'
import { ensureInstalled } from './install.mjs'
import { LaunchError } from './launch-error.mjs'
import { root } from './root.mjs'
import { startedBy } from './started-by.mjs'

const cli = 'packages/app/cli'
const chaos = 'packages/testing/chaos'
const bench = 'packages/testing/bench'
const cliMain = `${cli}/main.mjs`
const tool = (path) => `node_modules/${path}`

// build: the projects that must be compiled first, [] for none. run: arguments for Node.js.
const commands = {
  start: { build: [cli], run: (args) => [cliMain, 'cluster', 'up', ...args] },
  tour: { build: [cli], run: (args) => [cliMain, 'tour', ...args] },
  'base-kv': { build: [cli], quiet: true, run: (args) => [cliMain, ...args] },
  test: { build: [], run: (args) => ['scripts/tasks/test.mjs', ...args] },
  lint: { build: [], run: (args) => ['scripts/tasks/lint.mjs', ...args] },
  build: { build: [], run: (args) => ['scripts/tasks/build.mjs', ...args] },
  'build-leveldb': { build: [cli], run: (args) => [cliMain, 'node', 'build-leveldb', ...args] },
  format: {
    build: [],
    run: (args) => [
      tool('prettier/bin/prettier.cjs'),
      '--write',
      '--cache',
      '--cache-strategy=content',
      ...(args.length > 0 ? args : ['.']),
    ],
  },
  'pack-client': { build: ['dist'], run: (args) => ['--no-warnings', 'scripts/tasks/pack-client.ts', ...args] },
  'bench-startup': { build: ['dist'], run: (args) => ['--no-warnings', 'scripts/cli-startup.ts', ...args] },
  lerna: { build: [], run: (args) => [tool('lerna/dist/cli.js'), ...args] },
  arch: { build: [], run: (args) => ['scripts/arch.mjs', ...args] },
  proto: { build: [], run: (args) => ['scripts/proto.mjs', ...args] },
  docs: { build: [], run: (args) => ['--no-warnings', '--conditions=source', 'scripts/tasks/docs.ts', ...args] },
  fuzz: { build: [], run: (args) => ['scripts/tasks/fuzz.mjs', ...args] },
  sim: { build: [], run: (args) => ['scripts/tasks/sim.mjs', ...args] },
  scenarios: { build: [], run: (args) => ['--no-warnings', '--conditions=source', 'test/scenarios/main.ts', ...args] },
  bench: {
    // Itself too: some of the processes that it measures are compiled.
    build: [cli, bench],
    run: (args) => ['--conditions=source', '--no-warnings', `${bench}/src/main.ts`, ...args],
  },
  mqtt: {
    // The example imports `base-kv/…`, which resolves to dist/.
    build: ['dist'],
    run: (args) => ['examples/mqtt-cluster/cluster.mjs', ...args],
  },
  // Compiled: its nodes are started again and again.
  chaos: { build: [chaos], run: (args) => [`${chaos}/dist/main.js`, ...args] },
}

export async function launch(name, args) {
  const starter = startedBy()
  try {
    const command = commands[name]
    if (!command) {
      throw new LaunchError(
        `no command named ${name ?? '(none)'}`,
        `the commands are ${Object.keys(commands).join(', ')}`,
        2,
      )
    }
    await ensureInstalled()
    const run = command.run(args)
    const script = run.find((part) => !part.startsWith('-'))
    if (command.build.length > 0) await ensureBuilt(command.build, { quiet: command.quiet === true })
    if (!existsSync(join(root, script))) {
      throw new LaunchError(`${script} is missing`, 'run `npm run build`')
    }
    if (script === cliMain) {
      const { requireUtf8 } = await import('../../packages/app/cli/dist/startup/require-utf8.js')
      requireUtf8(args)
    }
    const parts = run.map((part) => (part === script ? join(root, part) : part))
    // The launcher's commands work on the repository; `base-kv` works where the user stands.
    if (name !== 'base-kv' && name !== 'start' && name !== 'tour') process.chdir(root)
    const serves = name === 'base-kv' && args[0] === 'node' && args[1] === 'start'
    const brokers = name === 'base-kv' && args[0] === 'mqtt' && args[1] === 'start'
    if (serves || brokers) {
      const { nodeProcess } = await import('../../packages/app/cli/dist/startup/node-process.js')
      const { flags, environment } = nodeProcess()
      parts.unshift(...flags)
      for (const [name, value] of Object.entries(environment)) process.env[name] ??= value
    }
    become(parts, { diesWith: serves || brokers ? null : starter })
  } catch (thrown) {
    if (!(thrown instanceof LaunchError)) throw thrown
    console.error(`error ${thrown.code}: ${thrown.message}; ${thrown.hint}`)
    process.exit(thrown.exitCode)
  }
}
