/** mqtt/dist-worker: MQTT subscription routes. Start with dist-coprocessor.ts. */
export * from './dist-coprocessor.ts'
export * from './dist-service.ts'
