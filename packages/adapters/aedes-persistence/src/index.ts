/** Persistence for the aedes MQTT broker, backed by a base-kv cluster. */
export { AedesPersistence, type PersistenceOptions } from './aedes-persistence.ts'
export { shareSubscriptions } from './share-subscriptions.ts'
export type * from './aedes-types.ts'
