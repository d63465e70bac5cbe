import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { ownEnvironment, root } from './cli.ts'
import { temporaryFolder } from './temporary-folder.ts'

/** Where the clone's build has put the patched LevelDB. */
export const NATIVE_FOLDER = join(root, 'packages/base-kv/storage/native')

/** An empty project of a user. Its commands do not find the clone's tools. */
export class UserProject implements Disposable {
  readonly #folder = temporaryFolder()
  readonly path = this.#folder.path
  /** A directory with a `node` that takes precedence over the user's. */
  nodeDirectory: string | undefined
  /** Added to the environment of every command. */
  readonly environment: Record<string, string> = {}

  constructor() {
    this.write('package.json', '{ "type": "module", "private": true }')
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.path, name), text)
  }

  /** @returns standard output. @throws with all output if the command fails */
  run(command: string, args: readonly string[], cwd = this.path): Promise<string> {
    return new Promise((resolve, reject) => {
      execFile(command, args, { cwd, env: this.#env() }, (error, stdout) => {
        if (error) reject(new Error(`${error.message}\n${stdout}`))
        else resolve(stdout)
      })
    })
  }

  /** Runs a shell command. @returns its exit code and the non-empty lines of both output streams, in order */
  transcript(command: string, cwd = this.path): Promise<{ code: number | null; lines: string[] }> {
    return new Promise((resolve) => {
      const child = execFile('sh', ['-c', `${command} 2>&1`], { cwd, env: this.#env() }, (_error, stdout) =>
        resolve({ code: child.exitCode, lines: stdout.split('\n').filter(Boolean) }),
      )
    })
  }

  /** Runs a command in the background, until the result is disposed of. */
  start(command: string, args: readonly string[]): AsyncDisposable {
    const child = spawn(command, args, { cwd: this.path, env: this.#env(), stdio: ['ignore', 'ignore', 'inherit'] })
    const exited = once(child, 'exit')
    return {
      async [Symbol.asyncDispose]() {
        child.kill()
        await exited
      },
    }
  }

  /** Packs the clone as it was built before the tests. @returns the paths of the tarballs */
  async pack(...args: readonly string[]): Promise<string[]> {
    const names = await this.run(
      'npm',
      ['pack', '--silent', '--ignore-scripts', '--pack-destination', this.path, ...args],
      root,
    )
    return names
      .trim()
      .split('\n')
      .map((name) => join(this.path, name))
  }

  install(...args: readonly string[]): Promise<string> {
    return this.run('npm', ['install', '--prefer-offline', '--no-audit', '--no-fund', ...args])
  }

  /** Installs a release of Node.js. @returns the directory of its binary @throws if the registry has none for this platform */
  async installNode(version: string): Promise<string> {
    const alias = `node-${version}`
    await this.install('--no-bin-links', `${alias}@npm:node-${process.platform}-${process.arch}@${version}`)
    return join(this.path, 'node_modules', alias, 'bin')
  }

  /** Runs an ES module. @returns what it printed */
  evaluate(source: string): Promise<string> {
    return this.run('node', ['--input-type=module', '-e', source])
  }

  [Symbol.dispose](): void {
    this.#folder.remove()
  }

  #env(): NodeJS.ProcessEnv {
    const ofThisRun = /^(?:BASE_KV_|npm_(?!config_)|npm_config_local_prefix)/
    const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !ofThisRun.test(name)))
    const userPath = process.env.PATH!.split(delimiter).filter((folder) => !folder.startsWith(root))
    const PATH = [this.nodeDirectory ?? [], join(this.path, 'node_modules/.bin'), userPath].flat().join(delimiter)
    const { BASE_KV_STORES: _, ...own } = ownEnvironment()
    return { ...inherited, XDG_CACHE_HOME: join(this.path, '.cache'), ...this.environment, PATH, ...own }
  }
}
