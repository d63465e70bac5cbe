/**
 * For the adapters in released.ts: `given`, with the members of `defaults` where it has none, and those of `overrides` in any
 * case. Unlike a spread, it keeps the getters and inherited methods of a class instance, and their `this`.
 */
export function withMembers<T extends object>(given: object, defaults: Partial<T>, overrides: Partial<T> = {}): T {
  return new Proxy({} as T, {
    get(_, name): unknown {
      const member: unknown = Reflect.get(overrides, name) ?? Reflect.get(given, name) ?? Reflect.get(defaults, name)
      return typeof member === 'function' ? member.bind(given) : member
    },
  })
}
