/** An MQEmitter that relays live messages through a base-kv cluster. */
export { answerQuestions, ClusterEmitter, type ClusterEmitterOptions } from './cluster-emitter.ts'
