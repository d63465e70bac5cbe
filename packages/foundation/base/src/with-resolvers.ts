export interface Resolvers<T> {
  readonly promise: Promise<T>
  readonly resolve: (value: T | PromiseLike<T>) => void
  readonly reject: (reason?: unknown) => void
}

/** `Promise.withResolvers()`, by default for a promise without a value. */
export const withResolvers = <T = void>(): Resolvers<T> => Promise.withResolvers<T>()
