/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  AccessControl, allowsTxn, type Credentials, credentialsOf, hashToken, parsePolicy, type Policy, type User,
} from './internal.ts'
