/** A command that started processes takes a signal as a wish: it stops them first, then itself. */
import { KvError } from '@base-kv/base'

export interface Interruption {
  /** Of the first signal: 130, 143 or 129. */
  exitCode: number | null
  onSignal: () => void
}

/** From now on. A signal may come twice: from the terminal, and by npm, which passes on its own. */
export function interruption(): Interruption {
  const state: Interruption = { exitCode: null, onSignal: () => {} }
  for (const [name, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const) {
    process.on(name, () => {
      state.exitCode ??= code
      state.onSignal()
    })
  }
  return state
}

/** @throws KvError Cancelled */
export function needNoSignal({ exitCode }: Interruption): void {
  if (exitCode !== null) throw new KvError('Cancelled', 'interrupted', { hint: 'run the command again' })
}
