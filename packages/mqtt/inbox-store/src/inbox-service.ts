/** The gRPC service basekv.v1.InboxStore. */
import type { Clock } from '@base-kv/base'
import { type InboxCall, inboxCalls, Inboxes } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { CallContext, ServiceTable, UnaryHandler } from '@base-kv/rpc'
import type { Gateway } from '@base-kv/server'
import { gatewayCaller, servedCall } from '@base-kv/service-common'

export function inboxService(gateway: Gateway, clock: Clock): ServiceTable {
  const of = (call: CallContext): Inboxes =>
    new Inboxes(gatewayCaller(gateway, { store: 'inbox.store', clock, deadline: call }))
  const served = (one: InboxCall): UnaryHandler =>
    servedCall(one.request, one.reply, (request, call) => of(call).call(one, request))
  const methods = {
    ...Object.fromEntries(Object.entries(inboxCalls).map(([name, call]) => [name, served(call)])),
    // These may need several calls to ranges.
    commit: servedCall(v1.CommitRequest, v1.CommitReply, (request, call) => of(call).commit(request)),
    insert: servedCall(v1.InsertRequest, v1.InsertReply, (request, call) => of(call).insert(request)),
    listWills: servedCall(v1.ListWillsRequest, v1.ListWillsReply, (request, call) => of(call).listWills(request)),
    listSessions: servedCall(v1.ListSessionsRequest, v1.ListSessionsReply, (request, call) =>
      of(call).listSessions(request),
    ),
  }
  return { unary: Object.fromEntries(Object.entries(methods).map(([name, run]) => [pathOfMethod(name), run])) }
}

const pathOfMethod = (name: string): string => `/basekv.v1.InboxStore/${name.slice(0, 1).toUpperCase()}${name.slice(1)}`
