/** app/process: what the process of a node and that of a broker both need from the system. */
export { EXPIRY_NEAR_MS, watchCertificate } from './certificate-watch.ts'
export { openLog } from './open-log.ts'
export * from './process-limits.ts'
export * from './real-deps.ts'
export { type FollowedFiles, followFiles, parseOnChange } from './watch-files.ts'
