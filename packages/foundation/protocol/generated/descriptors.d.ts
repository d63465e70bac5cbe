export interface ProtoFile {
  readonly name: string
  readonly imports: readonly string[]
  /** Full names of the top-level messages, enums and services. */
  readonly symbols: readonly string[]
  readonly services: readonly string[]
  /** The encoded FileDescriptorProto, in base64. */
  readonly descriptor: string
}
export const protoFiles: readonly ProtoFile[]
/** grpc.reflection.v1 in the JSON format of protobufjs. */
export const reflectionSchema: object
