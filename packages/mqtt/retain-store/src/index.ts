/** mqtt/retain-store: the last message of each topic. Start with retain-coprocessor.ts. */
export * from './retain-coprocessor.ts'
export * from './retain-service.ts'
