/** Receives the body of a key request. Only bytes that have arrived count, so a declared length takes nothing from others. */
import type { ServerResponse } from 'node:http'
import { KvError } from '@base-kv/base'
import { HttpError } from '../problem.ts'
import type { ByteBudget } from './byte-budget.ts'

/** The limit of a route without a body. Fastify accepts none below it. */
export const NO_BODY_BYTES = 1

/**
 * After a refusal, the rest of the body is discarded.
 * @throws KvError
 */
export function readBody(response: ServerResponse, bytesMax: number, budget: ByteBudget): Promise<Buffer> {
  const { req: request } = response
  const tooLarge = (): KvError =>
    bytesMax <= NO_BODY_BYTES
      ? new HttpError(413, 'BadRequest', 'this route takes no body', { hint: 'use query parameters' })
      : new HttpError(413, 'BadRequest', `the body is larger than ${bytesMax} bytes`, { hint: 'send a smaller body' })
  if (Number(request.headers['content-length']) > bytesMax) return Promise.reject(tooLarge())
  return new Promise((resolve, reject) => {
    const grow = budget.open(response)
    const chunks: Buffer[] = []
    let bytes = 0
    const onData = (chunk: Buffer): void => {
      bytes += chunk.length
      const refusal = bytes > bytesMax ? tooLarge() : grow(bytes)
      if (!refusal) return void chunks.push(chunk)
      chunks.length = 0
      request.off('data', onData)
      reject(refusal)
    }
    request.on('data', onData)
    request.once('end', () => resolve(Buffer.concat(chunks.splice(0))))
    request.once('error', (cause) => reject(new KvError('BadRequest', 'the body is incomplete', { cause })))
  })
}
