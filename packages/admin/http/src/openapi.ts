/** The OpenAPI 3.1 document, which @fastify/swagger generates from the route schemas. */
import swagger from '@fastify/swagger'
import { Type } from '@sinclair/typebox'
import type { FastifyInstance } from 'fastify'
import { type Endpoint, endpoint } from './endpoint.ts'
import { mapOf, namedSchemas } from './schema.ts'

/**
 * Must run before routes are added.
 * @returns the endpoint that serves the document
 */
export async function registerOpenApi(app: FastifyInstance): Promise<Endpoint> {
  await app.register(swagger, {
    openapi: {
      openapi: '3.1.0',
      info: {
        title: 'base-kv admin API',
        version: '1',
        description: 'Every query parameter is also accepted as a header, with underscores or hyphens in its name.',
      },
    },
    refResolver: { buildLocalReference: ({ $id }) => $id as string },
  })
  for (const schema of namedSchemas()) app.addSchema(schema)
  return endpoint({
    method: 'GET',
    path: '/openapi.json',
    operationId: 'getOpenApi',
    about: 'Get this OpenAPI document.',
    answers: mapOf(Type.Unknown(), 'An OpenAPI 3.1 document'),
    handle: () => app.swagger(),
  })
}
