/** The gRPC service basekv.v1.DistWorker. */
import type { Clock } from '@base-kv/base'
import { Routes } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { CallContext, ServiceTable } from '@base-kv/rpc'
import type { Gateway } from '@base-kv/server'
import { gatewayCaller, servedCall } from '@base-kv/service-common'

export function distService(gateway: Gateway, clock: Clock): ServiceTable {
  const routes = (call: CallContext): Routes =>
    new Routes(gatewayCaller(gateway, { store: 'dist.worker', clock, deadline: call }))
  return {
    unary: {
      '/basekv.v1.DistWorker/AddRoutes': servedCall(v1.ChangeRoutesRequest, v1.ChangeRoutesReply, (request, call) =>
        routes(call).add(request),
      ),
      '/basekv.v1.DistWorker/RemoveRoutes': servedCall(v1.ChangeRoutesRequest, v1.ChangeRoutesReply, (request, call) =>
        routes(call).remove(request),
      ),
      '/basekv.v1.DistWorker/MatchTopics': servedCall(v1.MatchTopicsRequest, v1.MatchTopicsReply, (request, call) =>
        routes(call).match(request),
      ),
      '/basekv.v1.DistWorker/ListRoutes': servedCall(v1.ListRoutesRequest, v1.ListRoutesReply, (request, call) =>
        routes(call).list(request),
      ),
    },
  }
}
