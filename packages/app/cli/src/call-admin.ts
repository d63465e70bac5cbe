/** The admin API, asked over gRPC: that is where `--endpoints` and certificates lead. */
import { errorCodes, KvError, type KvErrorCode } from '@base-kv/base'
import { askEndpoint } from './ask-endpoint.ts'
import type { ClientFlags } from './client-options.ts'

export interface AdminCall {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'DELETE'
  readonly path: string
  readonly query?: Readonly<Record<string, string>>
  readonly body?: unknown
}

/** @returns what it answers, decoded @throws KvError what it says went wrong */
export async function callAdmin<Json>(
  flags: ClientFlags,
  { method = 'GET', path, query = {}, body }: AdminCall,
): Promise<Json> {
  const { v1 } = await import('@base-kv/protocol')
  const search = new URLSearchParams({ store_name: flags.store ?? 'kv.store', ...query })
  const request = v1.AdminRequest.encode({
    method,
    path: `${path}?${search}`,
    body: body === undefined ? new Uint8Array(0) : Buffer.from(JSON.stringify(body)),
  }).finish()
  const call = { path: '/basekv.v1.Admin/Call', request, isChange: method === 'PUT' || method === 'DELETE' }
  const reply = v1.AdminReply.decode(await askEndpoint(flags, call))
  const json = JSON.parse(Buffer.from(reply.body).toString()) as Json
  if (reply.status < 400) return json
  const { code, detail, hint } = json as { code: string; detail: string; hint: string | null }
  const isKnown = (text: string): text is KvErrorCode => Object.hasOwn(errorCodes, text)
  throw new KvError(isKnown(code) ? code : 'InternalError', detail, hint ? { hint } : {})
}
