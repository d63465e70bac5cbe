/**
 * foundation/protocol: the messages of proto/basekv/v1 as protobufjs static code (`npm run proto` regenerates it).
 *
 * 64-bit fields are JavaScript numbers: every such field counts something (terms, indexes, bytes) that stays below 2^53.
 * A `bytes` field of a decoded message is a view on the received buffer: copy it before keeping it.
 */
export { v1 } from '../generated/basekv.js'
export { type ProtoFile, protoFiles, reflectionSchema } from '../generated/descriptors.js'
export { capabilities } from './capabilities.ts'

/** The first byte of a `RaftFrame` that holds `packed`: field 3, length-delimited. */
export const PACKED_FRAME_TAG = 0x1a
