/** app/mqtt-broker: an MQTT broker as a process. Start with broker.ts. */
export { loadBrokerConfig } from './config.ts'
export { hashPassword } from './password-hash.ts'
export { runBroker } from './run-broker.ts'
export { usersWarnings, withoutUser, withUser } from './users-file.ts'
export { passOnSessionJobs } from './session-jobs.ts'
