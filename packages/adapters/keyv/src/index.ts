/** A Keyv storage adapter backed by a base-kv cluster. */
export { KeyvBaseKv } from './keyv-base-kv.ts'
