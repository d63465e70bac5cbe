import { isMembersTopic } from '@base-kv/state-client'

/** A Mosquitto bridge reports its state here. No topic of the brokers has so many levels. */
export const isBridgeState = (topic: string): boolean => /^\$SYS\/broker\/connection\/.+\/state$/.test(topic)

/** Brokers coordinate through these topics, so no client may publish to them. */
export const isReserved = (topic: string): boolean =>
  (topic.startsWith('$SYS/') && !isBridgeState(topic)) || isMembersTopic(topic)
