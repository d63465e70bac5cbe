/** The released API of this package. The list does not grow. */
export { hashPassword, loadBrokerConfig, runBroker, withUser } from './internal.ts'
