/**
 * Has `thrown` end the process by itself, beside whatever is going on. Somewhere above may be others whose work it would tear
 * apart, or a call's handler, which would make an answer of it and go on.
 */
export function throwAside(thrown: unknown): void {
  queueMicrotask(() => {
    throw thrown
  })
}
