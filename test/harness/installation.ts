import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { ownEnvironment, root } from './cli.ts'
import { temporaryFolder } from './temporary-folder.ts'

/** An empty project of a user. Commands run on the user's own Node, not on the one that the clone pins. */
export class UserProject implements Disposable {
  readonly #folder = temporaryFolder()
  readonly path = this.#folder.path

  constructor() {
    this.write('package.json', '{ "type": "module", "private": true }')
  }

  write(name: string, text: string): void {
    writeFileSync(join(this.path, name), text)
  }

  /** @returns standard output. @throws with all output if the command fails */
  run(command: string, args: readonly string[], cwd = this.path): Promise<string> {
    const ofThisRun = /^(?:BASE_KV_|npm_(?!config_)|npm_config_local_prefix)/
    const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !ofThisRun.test(name)))
    const userPath = process.env.PATH!.split(delimiter).filter((folder) => !folder.startsWith(root))
    const PATH = [join(this.path, 'node_modules/.bin'), ...userPath].join(delimiter)
    const env = { ...inherited, PATH, BASE_KV_SUPERVISOR: ownEnvironment().BASE_KV_SUPERVISOR }
    return new Promise((resolve, reject) => {
      execFile(command, args, { cwd, env }, (error, stdout) => {
        if (error) reject(new Error(`${error.message}\n${stdout}`))
        else resolve(stdout)
      })
    })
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

  /** Runs an ES module. @returns what it printed */
  evaluate(source: string): Promise<string> {
    return this.run('node', ['--input-type=module', '-e', source])
  }

  [Symbol.dispose](): void {
    this.#folder.remove()
  }
}
