/** Validates requests against their route schemas with Ajv, and turns its errors into messages with a hint. */
import type { TSchema } from '@sinclair/typebox'
import { Ajv, type ErrorObject, type ValidateFunction } from 'ajv'
import type { FastifySchemaCompiler } from 'fastify'
import { coerceQuantity, isDurationName, KvError, nearest } from '@base-kv/base'
import { dereference, namedSchemas } from './schema.ts'

export const OBJECT_HINT = 'send a JSON object; GET /openapi.json describes its fields'

/** A field of the body is invalid, as opposed to an argument or the body as a whole. */
export class FieldError extends KvError {}

/** Compiles each schema on first use, so that unused routes cost no start-up time. Values are never coerced or dropped.
 * Large bodies need `allErrors: false`, or they could produce millions of errors. */
export function validatorCompiler({ allErrors } = { allErrors: true }): FastifySchemaCompiler<TSchema> {
  const ajv = new Ajv({ schemas: namedSchemas(), allErrors, verbose: true, meta: false, validateSchema: false })
  return ({ schema, httpPart }) => {
    let validate: ValidateFunction | undefined
    return (data: unknown) => {
      validate ??= ajv.compile(schema)
      const errors = validate(data) ? [] : (validate.errors ?? [])
      // A misspelled field is also a missing one; the misspelling is the more useful report.
      const error = errors.find(({ keyword }) => keyword === 'additionalProperties') ?? errors[0]
      if (!error) return true
      return { error: httpPart === 'body' ? bodyError(error) : missingArgument(error) }
    }
  }
}

/**
 * Rewrites the command line's spellings to the form in the schema: `accept-data-loss` for `acceptDataLoss`, `"a,b"` for
 * `["a", "b"]`, and `"2s"` for 2000 in a duration. A null field counts as absent.
 */
export function normalizeBody(body: unknown, schema: TSchema): unknown {
  const fields = fieldsOf(dereference(schema))
  if (fields.size === 0 || typeof body !== 'object' || body === null || Array.isArray(body)) return body ?? null
  const entries = Object.entries(body).flatMap(([given, value]: [string, unknown]) => {
    const name = given.replaceAll(/-([a-z])/g, (_, letter: string) => letter.toUpperCase())
    const field = fields.get(name)
    if (field && value === null) return []
    if (field && isDurationName(name)) return [[name, coerceQuantity(name, value)]]
    return [[name, field?.type === 'array' ? normalizeList(value) : value]]
  })
  return Object.fromEntries(entries)
}

function normalizeList(value: unknown): unknown {
  const list = typeof value === 'string' ? value.split(',') : value
  if (!Array.isArray(list)) return list
  return list.map((item: unknown) => (typeof item === 'string' ? item.trim() : item)).filter((item) => item !== '')
}

const fieldsOf = (schema: ErrorObject['parentSchema']) => new Map(Object.entries<TSchema>(schema?.properties ?? {}))

/** The message is Apache BifroMQ's. */
function missingArgument({ params, parentSchema }: ErrorObject): KvError {
  const name = String(params.missingProperty)
  return new KvError('BadRequest', `header not found: ${name}`, {
    hint: `send ${name} as a header or query parameter. ${fieldsOf(parentSchema).get(name)?.description}`,
  })
}

function bodyError({ keyword, instancePath, params, parentSchema, data, message }: ErrorObject): KvError {
  const fields = fieldsOf(parentSchema)
  if (keyword === 'additionalProperties') {
    const name = String(params.additionalProperty)
    const meant = nearest(name, fields.keys())
    return new FieldError('BadRequest', `unknown field "${name}"`, {
      hint: meant ? `did you mean "${meant}"?` : `accepted fields: ${[...fields.keys()].join(', ')}`,
    })
  }
  if (keyword === 'required') {
    const name = String(params.missingProperty)
    return new FieldError('BadRequest', `missing field "${name}"`, {
      hint: fields.get(name)?.description ?? OBJECT_HINT,
    })
  }
  if (instancePath === '') {
    const problem = data === null ? 'the body is empty' : 'the body is not a JSON object'
    return new KvError('BadRequest', problem, { hint: OBJECT_HINT })
  }
  return new FieldError('BadRequest', `field "${instancePath.slice(1)}" ${message}`, {
    hint: String(parentSchema?.description ?? OBJECT_HINT),
  })
}
