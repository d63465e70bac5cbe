/** An MQEmitter that relays live messages through a base-kv cluster. */
export { ClusterEmitter, type ClusterEmitterOptions } from '@base-kv/cluster-emitter'
