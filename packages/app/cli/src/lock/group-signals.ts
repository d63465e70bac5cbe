/**
 * Detects whether a signal was sent to this process's whole group, as a terminal does for Ctrl-C. A command in the group then
 * has it already, and might take a second one for a demand to quit at once. Node.js does not report a signal's sender, so
 * an idle shell in the group serves as a witness.
 */
import { spawn } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'

const WITNESS_WAIT_MS = 200

export class GroupSignals {
  #witness = startWitness()

  /** Call it when a signal has arrived. */
  async wasSentToGroup(): Promise<boolean> {
    const witness = this.#witness
    const hasEnded = await Promise.race([witness.ended, sleep(WITNESS_WAIT_MS, false, { ref: false })])
    if (hasEnded && this.#witness === witness && !witness.isClosed) this.#witness = startWitness()
    return hasEnded
  }

  close(): void {
    this.#witness.isClosed = true
    this.#witness.stop()
  }
}

function startWitness(): { readonly ended: Promise<boolean>; isClosed: boolean; stop(): void } {
  const shell = spawn('/bin/sh', ['-c', 'trap exit INT QUIT HUP TERM; read _'], { stdio: ['pipe', 'ignore', 'ignore'] })
  const ended = new Promise<boolean>((resolve) =>
    shell.on('exit', () => resolve(true)).on('error', () => resolve(false)),
  )
  return { ended, isClosed: false, stop: () => void shell.kill('SIGKILL') }
}
