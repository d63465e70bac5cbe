/**
 * Server reflection (v1 and v1alpha) over the descriptors generated from proto/. @grpc/reflection is not used because
 * it rebuilds descriptors from protobufjs types, and other protobuf implementations reject the result.
 */
import { KvError, toKvError } from '@base-kv/base'
import { type ProtoFile, protoFiles, reflectionSchema } from '@base-kv/protocol'
import grpc from '@grpc/grpc-js'
import type { MethodDefinition, ServiceDefinition } from '@grpc/proto-loader'
import type { BidiHandler, ServiceTable } from './service-table.ts'

interface ReflectionRequest {
  readonly host?: string
  readonly fileByFilename?: string
  readonly fileContainingSymbol?: string
  readonly allExtensionNumbersOfType?: string
  readonly listServices?: string
}

type Codec = MethodDefinition<ReflectionRequest, object>

export function reflectionService(): ServiceTable {
  let loading: Promise<Codec> | undefined
  const handler: BidiHandler = (_call, stream) => {
    stream.pause()
    stream.onEnd = stream.onShutdown = () => stream.end()
    loading ??= loadCodec()
    loading.then(
      (codec) => {
        stream.onMessage = (bytes) => {
          const request = decode(codec, bytes)
          const response = { validHost: request.host, originalRequest: request, ...answer(request) }
          if (stream.write(codec.responseSerialize(response))) return
          stream.pause()
          void stream.drained().then(() => stream.resume())
        }
        stream.resume()
      },
      (thrown: unknown) => stream.fail(toKvError(thrown)),
    )
  }
  return {
    requestBytesMax: 64 * 1024,
    bidi: {
      '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo': handler,
      '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo': handler,
    },
  }
}

/** Loaded on first use, since most nodes are never asked. Both versions have the same messages. */
async function loadCodec(): Promise<Codec> {
  const { fromJSON } = await import('@grpc/proto-loader')
  const service = fromJSON(reflectionSchema)['grpc.reflection.v1.ServerReflection'] as ServiceDefinition
  return service.ServerReflectionInfo as Codec
}

function decode(codec: Codec, bytes: Buffer): ReflectionRequest {
  try {
    return codec.requestDeserialize(bytes)
  } catch (cause) {
    throw new KvError('BadRequest', 'the message is not a ServerReflectionRequest', { cause })
  }
}

function answer(request: ReflectionRequest): object {
  if (request.listServices !== undefined) {
    return {
      listServicesResponse: { service: protoFiles.flatMap(({ services }) => services.map((name) => ({ name }))) },
    }
  }
  const symbol = request.fileContainingSymbol ?? request.allExtensionNumbersOfType
  const file = protoFiles.find(({ name, symbols }) =>
    symbol === undefined ? name === request.fileByFilename : symbols.some((one) => `${symbol}.`.startsWith(`${one}.`)),
  )
  if (file === undefined) {
    const errorMessage = `${symbol ?? request.fileByFilename ?? 'the extension'} was not found`
    return { errorResponse: { errorCode: grpc.status.NOT_FOUND, errorMessage } }
  }
  if (request.allExtensionNumbersOfType !== undefined) return { allExtensionNumbersResponse: { baseTypeName: symbol } }
  const fileDescriptorProto = withImports(file).map(({ descriptor }) => Buffer.from(descriptor, 'base64'))
  return { fileDescriptorResponse: { fileDescriptorProto } }
}

function withImports(file: ProtoFile): ProtoFile[] {
  const imported = protoFiles.filter(({ name }) => file.imports.includes(name))
  return [...new Set([file, ...imported.flatMap(withImports)])]
}
