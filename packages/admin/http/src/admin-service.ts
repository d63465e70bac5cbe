/**
 * Tunnels the admin API over gRPC, so that any gRPC client can use it with its certificate, from any machine, without a
 * second definition of the routes.
 */
import { type Credentials, credentialsOf } from '@base-kv/access'
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ServiceTable } from '@base-kv/rpc'

export const ADMIN_PATH = '/basekv.v1.Admin/Call'

export const adminService = (admin: {
  call(request: v1.AdminRequest, credentials: Credentials): Promise<v1.AdminReply.$Properties>
}): ServiceTable => ({
  unary: {
    [ADMIN_PATH]: (body, call, reply) => {
      let request: v1.AdminRequest
      try {
        request = v1.AdminRequest.decode(body)
      } catch (cause) {
        reply(new KvError('BadRequest', 'cannot decode the request', { cause }))
        return
      }
      admin.call(request, credentialsOf(call)).then(
        (answer) => reply(null, v1.AdminReply.encode(answer).finish()),
        (thrown: unknown) => reply(thrown instanceof KvError ? thrown : new KvError('InternalError', String(thrown))),
      )
    },
  },
})
