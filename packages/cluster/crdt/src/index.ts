/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  ACCEPTED_BYTES_MAX, type Change, defaultReplicatorOptions, type Entry, KEY_LENGTH_MAX, MESSAGE_BYTES_MAX, OwnedMap,
  OwnedMaps, type Part, type Register, Registers, Replicator, type ReplicatorCounts, type ReplicatorOptions,
  type ReplicatorOutput, VALUE_BYTES_MAX,
} from './internal.ts'
