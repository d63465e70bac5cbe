/** Runs a cleanup command when this process dies, even by SIGKILL. */
import { spawn } from 'node:child_process'

/** The shell's input closes when this process dies. No `exec`, because `kill` may be only a builtin. */
const WAIT_AND_RUN = 'read _; "$@"'

/** @returns a disposable that cancels the cleanup */
export function exitCleanup(...command: readonly string[]): Disposable {
  // A separate session, so that signals to this process group do not reach it.
  const executor = spawn('sh', ['-c', WAIT_AND_RUN, 'sh', ...command], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  })
  return { [Symbol.dispose]: () => void executor.kill('SIGKILL') }
}
