/** The released API of this package. The list does not grow. */
export { type ProtoFile, protoFiles, reflectionSchema, v1 } from './internal.ts'
