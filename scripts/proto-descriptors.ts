// Builds the module of FileDescriptorProtos that server reflection serves. The toDescriptor() of protobufjs is not
// enough: it merges files, drops imports and leaves type names unresolved.
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { relative } from 'node:path'
import protobuf from 'protobufjs'

const { resolve } = createRequire(import.meta.url)
const reflectionProto = resolve('@grpc/reflection/build/proto/grpc/reflection/v1/reflection.proto')
const standardFiles: [string, string][] = [
  ['grpc/health/v1/health.proto', resolve('grpc-health-check/proto/health/v1/health.proto')],
  ['grpc/reflection/v1/reflection.proto', reflectionProto],
]

const declarations = `export interface ProtoFile {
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
`

/** @returns the generated files by name */
export function descriptorModule(includeFolder: string, paths: readonly string[]): Record<string, string> {
  const sources = new Map([
    ...paths.map((path): [string, string] => [relative(includeFolder, path), path]),
    ...standardFiles,
  ])
  const root = new protobuf.Root()
  root.resolvePath = (_origin, name) => sources.get(name) ?? name
  root.loadSync([...sources.keys()], { keepCase: true }).resolveAll()
  const FileDescriptor = protobuf
    .loadSync(resolve('protobufjs/google/protobuf/descriptor.proto'))
    .lookupType('google.protobuf.FileDescriptorProto')

  const files = [...sources].map(([name, path]) => {
    const { package: packageName = '', imports = [] } = protobuf.parse(readFileSync(path, 'utf8'))
    const members = (root.lookup(packageName) as protobuf.Namespace).nestedArray.filter((one) => one.filename === path)
    const services = members.filter((one) => one instanceof protobuf.Service)
    const descriptor = FileDescriptor.fromObject({
      name,
      package: packageName,
      syntax: 'proto3',
      dependency: imports,
      messageType: messages(members),
      enumType: enums(members),
      service: services.map(service),
    })
    return {
      name,
      imports,
      symbols: members.map(({ fullName }) => fullName.slice(1)),
      services: services.map(({ fullName }) => fullName.slice(1)),
      descriptor: Buffer.from(FileDescriptor.encode(descriptor).finish()).toString('base64'),
    }
  })
  const code = `// Generated from proto/ by \`npm run proto\`. Do not edit.
export const protoFiles = [\n${files.map((file) => JSON.stringify(file)).join(',\n')}\n]
export const reflectionSchema = ${JSON.stringify(protobuf.loadSync(reflectionProto))}
`
  return { 'descriptors.js': code, 'descriptors.d.ts': declarations }
}

const enums = (members: readonly protobuf.ReflectionObject[]): object[] =>
  members
    .filter((one) => one instanceof protobuf.Enum)
    .map((one) => ({ name: one.name, value: Object.entries(one.values).map(([name, number]) => ({ name, number })) }))

const messages = (members: readonly protobuf.ReflectionObject[]): object[] =>
  members.filter((one) => one instanceof protobuf.Type).map(message)

function message(type: protobuf.Type): object {
  // The synthetic oneofs of optional fields must follow the declared ones.
  const oneofs = type.oneofsArray.toSorted((a, b) => Number(a.isProto3Optional) - Number(b.isProto3Optional))
  const maps = type.fieldsArray.filter(({ map }) => map) as unknown as protobuf.MapField[]
  return {
    name: type.name,
    field: type.fieldsArray.map((field) => ({
      name: field.name,
      jsonName: camelCase(field.name),
      number: field.id,
      label: field.repeated || field.map ? 'LABEL_REPEATED' : 'LABEL_OPTIONAL',
      ...(field.map ? { type: 'TYPE_MESSAGE', typeName: `${type.fullName}.${entryName(field)}` } : typeOf(field)),
      ...(field.partOf && { oneofIndex: oneofs.indexOf(field.partOf), proto3Optional: field.partOf.isProto3Optional }),
    })),
    oneofDecl: oneofs.map(({ name }) => ({ name })),
    nestedType: [...messages(type.nestedArray), ...maps.map(mapEntry)],
    enumType: enums(type.nestedArray),
  }
}

const camelCase = (name: string): string => name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase())
const entryName = ({ name }: protobuf.FieldBase): string => camelCase(`_${name}_entry`)

const mapEntry = (field: protobuf.MapField): object => ({
  name: entryName(field),
  options: { mapEntry: true },
  field: [
    { name: 'key', number: 1, label: 'LABEL_OPTIONAL', ...typeOf({ type: field.keyType, resolvedType: null }) },
    { name: 'value', number: 2, label: 'LABEL_OPTIONAL', ...typeOf(field) },
  ],
})

function typeOf({ type, resolvedType }: Pick<protobuf.FieldBase, 'type' | 'resolvedType'>): object {
  if (resolvedType === null) return { type: `TYPE_${type.toUpperCase()}` }
  return { type: resolvedType instanceof protobuf.Enum ? 'TYPE_ENUM' : 'TYPE_MESSAGE', typeName: resolvedType.fullName }
}

const service = ({ name, methodsArray }: protobuf.Service): object => ({
  name,
  method: methodsArray.map((method) => ({
    name: method.name,
    inputType: method.resolvedRequestType?.fullName,
    outputType: method.resolvedResponseType?.fullName,
    clientStreaming: method.requestStream,
    serverStreaming: method.responseStream,
  })),
})
