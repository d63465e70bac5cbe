export { AccessControl, type Credentials, credentialsOf } from './access-control.ts'
export { hashToken, parsePolicy, type Policy } from './policy.ts'
