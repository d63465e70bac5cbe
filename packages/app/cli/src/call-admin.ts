/** Calls the admin API over gRPC, so that `--endpoints` and certificates apply. */
import { errorCodes, KvError, type KvErrorCode, receivedReason } from '@base-kv/base'
import type { AdminResponses } from '@base-kv/http'
import { askEndpoint, withLiveEndpoint } from './ask-endpoint.ts'
import type { ClientFlags } from './client-options.ts'

export interface AdminCall {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly path: string
  readonly query?: Readonly<Record<string, string>>
  readonly body?: unknown
}

const ADMIN_PATH = '/basekv.v1.Admin/Call'

/** The response of each GET route, by path. */
export type Read = {
  [Route in keyof AdminResponses as Route extends `GET ${infer Path}` ? Path : never]: AdminResponses[Route]
}

/** @throws KvError the error in the response */
export function callAdmin<Path extends keyof Read>(
  flags: ClientFlags,
  call: AdminCall & { path: Path; method?: 'GET' },
): Promise<Read[Path]>
export function callAdmin<Json>(flags: ClientFlags, call: AdminCall): Promise<Json>
export async function callAdmin<Json>(flags: ClientFlags, call: AdminCall): Promise<Json> {
  const isChange = call.method === 'PUT' || call.method === 'DELETE'
  return decode<Json>(await askEndpoint(flags, { path: ADMIN_PATH, request: await encode(flags, call), isChange }))
}

/** For a read that takes long. All its calls go to one node that has just responded, and share the command's timeout. */
export async function withAdmin<T>(
  flags: ClientFlags,
  read: (admin: { call<Json>(call: AdminCall): Promise<Json>; leftMs(): number }) => Promise<T>,
): Promise<T> {
  const probe = { path: ADMIN_PATH, request: await encode(flags, { path: '/healthz' }) }
  return withLiveEndpoint(flags, probe, (endpoint) =>
    read({
      leftMs: endpoint.leftMs,
      call: async <Json>(call: AdminCall) => decode<Json>(await endpoint.call(ADMIN_PATH, await encode(flags, call))),
    }),
  )
}

async function encode(flags: ClientFlags, { method = 'GET', path, query = {}, body }: AdminCall): Promise<Uint8Array> {
  const { v1 } = await import('@base-kv/protocol')
  const search = new URLSearchParams({ store_name: flags.service ?? 'kv.store', ...query })
  return v1.AdminRequest.encode({
    method,
    path: `${path}?${search}`,
    body: body === undefined ? new Uint8Array(0) : Buffer.from(JSON.stringify(body)),
  }).finish()
}

async function decode<Json>(bytes: Uint8Array): Promise<Json> {
  const { v1 } = await import('@base-kv/protocol')
  const reply = v1.AdminReply.decode(bytes)
  const json = JSON.parse(Buffer.from(reply.body).toString()) as Json
  if (reply.status < 400) return json
  const { code, detail, hint, reason } = json as { code: string; detail: string; hint: string | null; reason?: string }
  const isKnown = (text: string): text is KvErrorCode => Object.hasOwn(errorCodes, text)
  throw new KvError(isKnown(code) ? code : 'InternalError', detail, {
    ...(hint && { hint }),
    reason: receivedReason(reason),
  })
}
