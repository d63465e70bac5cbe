/** Helpers for the adapters in released.ts. */

/** `T` as a release declared it, before the members `Added` were required. */
export type WithOptional<T, Added extends keyof T> = Omit<T, Added> & Partial<Pick<T, Added>>

/**
 * `given`, with the members of `defaults` where it has none, and those of `overrides` in any case.
 * Unlike a spread, it keeps the getters and inherited methods of a class instance, and their `this`.
 */
export function withMembers<T extends object>(given: object, defaults: Partial<T>, overrides: Partial<T> = {}): T {
  const ownOrDefault = (name: string | symbol): unknown =>
    name in defaults ? (Reflect.get(given, name) ?? Reflect.get(defaults, name)) : Reflect.get(given, name)
  return new Proxy({} as T, {
    get(_, name): unknown {
      const member: unknown = Reflect.get(overrides, name) ?? ownOrDefault(name)
      return typeof member === 'function' ? member.bind(given) : member
    },
    set: (_, name, value) => Reflect.set(given, name, value),
  })
}

/** The class with another signature for its constructor. Unlike a subclass, it also has the product's own objects as instances. */
export function withArguments<Given extends unknown[], Working extends unknown[], Instance extends object>(
  working: new (...args: Working) => Instance,
  complete: (...args: Given) => [...NoInfer<Working>],
): new (...args: Given) => Instance {
  return new Proxy(working, {
    construct: (target, args: Given, newTarget) => Reflect.construct(target, complete(...args), newTarget),
  }) as unknown as new (...args: Given) => Instance
}
