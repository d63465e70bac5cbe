import { spawn } from 'node:child_process'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { openResources } from './open-resources.ts'

/** A third-party server with its output in a file. It ends with the test process, even if that is killed. */
export class BackgroundProcess implements AsyncDisposable {
  readonly #logFile: string
  readonly #child
  readonly #exited: Promise<unknown>

  constructor(command: readonly string[], options: { readonly logFile: string; readonly env: NodeJS.ProcessEnv }) {
    this.#logFile = options.logFile
    const log = openSync(options.logFile, 'a')
    this.#child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], {
      env: options.env,
      stdio: ['ignore', log, log],
    })
    closeSync(log)
    this.#exited = new Promise((resolve) => this.#child.on('exit', resolve).on('error', resolve))
    openResources.add(this)
  }

  /** @throws with the end of the log if the process has exited */
  assertRunning(): void {
    if (this.#child.exitCode === null && this.#child.signalCode === null) return
    throw new Error(`the process has exited:\n${readFileSync(this.#logFile, 'utf8').slice(-2_000)}`)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    openResources.delete(this)
    this.#child.kill('SIGKILL')
    await this.#exited
  }
}
