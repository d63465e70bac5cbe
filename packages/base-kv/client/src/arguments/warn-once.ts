/** Bounds memory and output when option names are generated. */
const WARNINGS_MAX = 100

const emitted = new Set<string>()

/** Emits a process warning unless the same one was emitted before. The message must not contain the caller's values. */
export function warnOnce(message: string): void {
  if (emitted.has(message) || emitted.size >= WARNINGS_MAX) return
  emitted.add(message)
  process.emitWarning(message, { type: 'BaseKvWarning', code: 'BASE_KV_ARGUMENT' })
}
