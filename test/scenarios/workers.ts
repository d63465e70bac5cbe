/** One process for each core, to run cases in. */
import { type ChildProcess, fork } from 'node:child_process'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Row } from './judge.ts'

export interface Job {
  readonly name: string
  readonly seed: number
}

/** The first message has the names of all cases. */
export interface Reply {
  readonly names?: readonly string[]
  readonly rows?: readonly Row[]
  readonly error?: string
}

const WORKERS_MAX = 8

function nextReply(worker: ChildProcess): Promise<Reply> {
  return new Promise((resolve, reject) => {
    const exited = (): void => reject(new Error('a process that runs scenarios has exited'))
    worker.once('exit', exited).once('message', (reply: Reply) => {
      worker.off('exit', exited)
      resolve(reply)
    })
  })
}

export class Workers implements Disposable {
  readonly #all: ChildProcess[]
  readonly #ready: Promise<Reply[]>

  constructor() {
    // A large young generation saves garbage collections.
    const execArgv = [...process.execArgv, '--min-semi-space-size=64', '--max-semi-space-size=64']
    // V8 otherwise starts a full collection for about every 64 MiB of new buffers.
    execArgv.push('--external-memory-accounted-in-global-limit', '--initial-old-space-size=512')
    const env = { NODE_COMPILE_CACHE: join(tmpdir(), 'node-compile-cache'), ...withoutSettings(process.env) }
    this.#all = Array.from({ length: Math.min(availableParallelism(), WORKERS_MAX) }, () =>
      fork(new URL('worker.ts', import.meta.url), { execArgv, env, serialization: 'advanced' }),
    )
    this.#ready = Promise.all(this.#all.map(nextReply))
  }

  async names(): Promise<readonly string[]> {
    return (await this.#ready)[0]?.names ?? []
  }

  /** @returns the replies, in the order of the jobs */
  async run(jobs: readonly Job[], onDone: (job: Job) => void): Promise<Reply[]> {
    await this.#ready
    const replies: Reply[] = []
    const queue = jobs.entries()
    const work = async (worker: ChildProcess): Promise<void> => {
      for (const [at, job] of queue) {
        worker.send(job)
        replies[at] = await nextReply(worker)
        onDone(job)
      }
    }
    await Promise.all(this.#all.map(work))
    return replies
  }

  [Symbol.dispose](): void {
    for (const worker of this.#all) worker.kill('SIGKILL')
  }
}

/** The CLI would read the user's own endpoints and credentials from these. */
const withoutSettings = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(env).filter(([name]) => !name.startsWith('BASE_KV_')))
