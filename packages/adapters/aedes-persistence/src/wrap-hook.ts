type Hook = (...args: unknown[]) => unknown

/**
 * Wraps a hook, and every hook that is assigned to it later. A replaced wrapper only forwards, so the adapter's part
 * runs once even if the new hook calls the previous one.
 */
export function wrapHook<Owner, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
  wrap: (own: Owner[Name]) => Owner[Name],
): void {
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

/**
 * The callback for an application's hook. Only its first answer counts, because a hook that lacks a `return` after a refusal
 * would otherwise grant the request as well.
 */
export function firstAnswer<Answer extends unknown[]>(done: (...answer: Answer) => void): (...answer: Answer) => void {
  let hasAnswered = false
  return (...answer) => {
    if (hasAnswered) return
    hasAnswered = true
    done(...answer)
  }
}

/** Like `wrapHook`, for a hook whose last argument is its callback. `wrap` gets only the first answer of each call. */
export function wrapAnsweringHook<Owner, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
  wrap: (own: Owner[Name]) => Owner[Name],
): void {
  wrapHook(owner, name, (own) => {
    const answeringOnce: Hook = (...args) => (own as Hook)(...args.slice(0, -1), firstAnswer(args.at(-1) as Hook))
    return wrap(answeringOnce as Owner[Name])
  })
}
