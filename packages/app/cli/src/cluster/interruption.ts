/** Defers termination signals, so that a command can stop the processes that it started before it exits. */
import { KvError } from '@base-kv/base'

export interface Interruption {
  /** The exit code for the first signal: 130, 143 or 129. */
  exitCode: number | null
  onSignal: () => void
}

const EXIT_CODES = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 } as const

/** Installs the handlers. A signal may arrive twice: from the terminal, and forwarded by npm. */
export function interruption(
  signals: readonly (keyof typeof EXIT_CODES)[] = ['SIGINT', 'SIGTERM', 'SIGHUP'],
): Interruption {
  const state: Interruption = { exitCode: null, onSignal: () => {} }
  for (const name of signals) {
    process.on(name, () => {
      state.exitCode ??= EXIT_CODES[name]
      state.onSignal()
    })
  }
  return state
}

/** @throws KvError Cancelled */
export function throwIfInterrupted({ exitCode }: Interruption): void {
  if (exitCode !== null) throw new KvError('Cancelled', 'interrupted', { hint: 'run the command again' })
}
