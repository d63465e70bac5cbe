/** JSON Schema builders. One TypeBox schema validates a request, types its handler and appears in the OpenAPI document. */
import {
  KindGuard,
  type Static,
  type TObject,
  type TProperties,
  type TSchema,
  type TUnsafe,
  Type,
} from '@sinclair/typebox'
import { assert } from '@base-kv/base'

const registry = new Map<string, TSchema>()

/** Every schema declared with `named`. */
export const namedSchemas = (): TSchema[] => [...registry.values()]

/** Declares a component of the OpenAPI document and returns a reference to it. Call it at module level. */
export function named<T extends TSchema>(name: string, schema: T): TUnsafe<Static<T>> {
  assert(!registry.has(`${name}#`), `duplicate schema name ${name}`)
  registry.set(`${name}#`, { ...schema, $id: name })
  return Type.Unsafe<Static<T>>({ $ref: `${name}#` })
}

/** Follows a reference returned by `named`; any other schema is returned unchanged. */
export const dereference = (schema: TSchema): TSchema => registry.get(schema.$ref as string) ?? schema

export const text = (description: string) => Type.String({ description })
/** Text that is one of `Words` in this release. The document does not list them, so that a later one can add more. */
export const word = <Words extends string>(description: string) => Type.Unsafe<Words>(text(description))
export const integer = (description: string) => Type.Integer({ description })
export const number = (description: string) => Type.Number({ description })
export const flag = (description: string) => Type.Boolean({ description })
export const listOf = <T extends TSchema>(items: T) => Type.Array(items)
export const orNull = <T extends TSchema>(schema: T) => Type.Union([schema, Type.Null()])

/** An object with arbitrary keys. */
export const mapOf = <T extends TSchema>(values: T, description: string) =>
  Type.Unsafe<Record<string, Static<T>>>({ type: 'object', additionalProperties: values, description })

/** An object with required and optional fields; `Type.Optional` counts in either argument. Later versions may add fields. */
export function record<Required extends TProperties, Optional extends TProperties = Record<never, never>>(
  required: Required,
  optional?: Optional,
): TUnsafe<Static<TObject<Required>> & Partial<Static<TObject<Optional>>>> {
  const names = Object.entries(required).flatMap(([name, schema]) => (KindGuard.IsOptional(schema) ? [] : name))
  return Type.Unsafe({ type: 'object', properties: { ...required, ...optional }, required: names })
}

/** Like `record`, but unknown fields are rejected. */
export const requestBody: typeof record = (required, optional) => ({
  ...record(required, optional),
  additionalProperties: false,
})
