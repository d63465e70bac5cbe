/** An abstract-level database backed by a base-kv cluster. */
export * from './base-kv-level.ts'
