/** Persistence for the aedes MQTT broker, backed by a base-kv cluster. */
// prettier-ignore
export {
  AedesPersistence, type Broker, type Client, type ClientSubscription, type Done, type Packet, type PersistenceOptions,
  shareSubscriptions, type SubscribeDone, type SubscribingBroker, type Subscription,
} from './internal.ts'
