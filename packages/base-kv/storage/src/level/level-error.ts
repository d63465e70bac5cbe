/** Translates LevelDB's errors. */
import { KvError } from '@base-kv/base'

/** BadConfig for a locked database, Corrupt for corruption, otherwise StorageFailed. */
export function engineError(doing: string, thrown: unknown): KvError {
  const messages = causes(thrown)
  const text = `${doing}: ${messages.map((cause) => cause.message).join(': ')}`
  if (messages.some((cause) => cause.code === 'LEVEL_LOCKED')) return new KvError('BadConfig', text, { cause: thrown })
  return new KvError(isLevelCorruption(thrown) ? 'Corrupt' : 'StorageFailed', text, { cause: thrown })
}

/** Whether the error goes back to LevelDB's own report of a corrupt file. */
export const isLevelCorruption = (thrown: unknown): boolean =>
  causes(thrown).some((cause) => cause.code === 'LEVEL_CORRUPTION')

interface EngineFailure {
  readonly message: string
  readonly code: unknown
}

/** The error and its causes: abstract-level wraps LevelDB's errors. */
function causes(thrown: unknown): readonly EngineFailure[] {
  const found: EngineFailure[] = []
  let error = thrown
  while (typeof error === 'object' && error !== null && found.length < 8) {
    const { message, code, cause } = error as { message?: unknown; code?: unknown; cause?: unknown }
    found.push({ message: String(message), code })
    error = cause
  }
  return found.length > 0 ? found : [{ message: String(thrown), code: undefined }]
}
