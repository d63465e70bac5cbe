export { AccessControl, type Credentials, credentialsOf } from './access-control.ts'
export { hashToken, parsePolicy, type Policy } from './policy.ts'
export { allowsTxn } from './kv-requests.ts'
export type { User } from './user.ts'
