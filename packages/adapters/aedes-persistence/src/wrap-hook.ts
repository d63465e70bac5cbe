/**
 * Wraps a hook, and every hook that is assigned to it later. A replaced wrapper only forwards, so the adapter's part
 * runs once even if the new hook calls the previous one.
 */
export function wrapHook<Owner, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
  wrap: (own: Owner[Name]) => Owner[Name],
): void {
  type Hook = (...args: unknown[]) => unknown
  const around = (hook: unknown): Hook => {
    const own = (hook as Hook).bind(owner)
    const wrapped = wrap(own as Owner[Name]) as Hook
    const wrapper: Hook = (...args) => (current === wrapper ? wrapped(...args) : own(...args))
    return wrapper
  }
  // The hook may already be wrapped.
  const inner = Object.getOwnPropertyDescriptor(owner, name)
  let current = around(owner[name])
  Object.defineProperty(owner, name, {
    configurable: true,
    enumerable: true,
    get: () => current,
    set(hook: unknown) {
      inner?.set?.call(owner, hook)
      current = around(inner?.get ? inner.get.call(owner) : hook)
    },
  })
}
