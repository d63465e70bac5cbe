/** The gRPC service basekv.v1.RetainStore. */
import type { Clock } from '@base-kv/base'
import { Retained } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { CallContext, ServiceTable } from '@base-kv/rpc'
import type { Gateway } from '@base-kv/server'
import { gatewayCaller, servedCall } from '@base-kv/service-common'

export function retainService(gateway: Gateway, clock: Clock): ServiceTable {
  const of = (call: CallContext): Retained =>
    new Retained(gatewayCaller(gateway, { store: 'retain.store', clock, deadline: call }))
  return {
    unary: {
      '/basekv.v1.RetainStore/Retain': servedCall(v1.RetainRequest, v1.RetainReply, (request, call) =>
        of(call).retain(request),
      ),
      '/basekv.v1.RetainStore/MatchRetained': servedCall(
        v1.MatchRetainedRequest,
        v1.MatchRetainedReply,
        (request, call) => of(call).match(request),
      ),
    },
  }
}
