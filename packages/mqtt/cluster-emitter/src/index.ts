/** mqtt/cluster-emitter: the client of `pubsub`, which relays live messages between processes. */
export { ClusterEmitter, type ClusterEmitterOptions } from './cluster-emitter.ts'
export { withOwnBuffers } from './own-buffers.ts'
