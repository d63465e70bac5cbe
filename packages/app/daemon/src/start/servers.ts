/** The node's two servers: the admin API and gRPC. */
import { BackupService } from '@base-kv/backup'
import { KvError } from '@base-kv/base'
import { VERSION } from '@base-kv/config'
import { realClock, realTimers } from '@base-kv/process'
import { type AdminServer, adminService } from '@base-kv/http'
import { clusterService } from '@base-kv/overlay'
import { peerService, type RpcServer, type RpcServerOptions, type ServiceTable } from '@base-kv/rpc'
import { forwardService, storeService } from '@base-kv/server'
import { keyCallers, ownHostNames } from '../admin-exposure.ts'
import { backupPlan } from '../backup/backup-plan.ts'
import type { Balancing } from '../balancing/balancing.ts'
import { hostedServices } from '../hosted-services.ts'
import { recordBackup } from '../backup/last-backups.ts'
import { serveCursorBases } from '../cursor-bases.ts'
import { ErrorCounts } from '../metrics/error-counts.ts'
import type { Cluster } from './cluster.ts'
import type { NodeContext } from './context.ts'
import type { Local } from './stores.ts'

/** How long a shutdown waits for calls in flight. */
const CALLS_END_MS = 2_000

export async function listenHttp(node: NodeContext): Promise<AdminServer> {
  const { config, log, plan } = node
  const keys = { callers: keyCallers(config), ...(plan && { bodyBytesMax: plan.requestBytes }) }
  const admin = await node.io
    .startAdminServer(
      { bind: config.admin.bind, hostNames: ownHostNames(config), keys, ...node.tlsOption },
      { log, clock: realClock, node: node.view, access: node.security.access },
    )
    .catch(explainTakenPort('admin.bind'))
  node.stopSteps.add('the admin API', () => admin.close())
  return admin
}

export function createServices(
  { config, log, address, stopSteps }: NodeContext,
  { stores, storages, peers, clusterClock, kv }: Local,
  { about, directory, gateway, live, brokers, overlay, membership, level, recoveryRecords }: Cluster,
  { admin, balancing }: { readonly admin: AdminServer; balancing(): Balancing | null },
): ServiceTable[] {
  const backups = new BackupService({
    stores,
    timers: realTimers,
    log,
    plan: () => {
      const known = [...config.stores, ...membership.roster.members().map(({ service }) => service)]
      return { cluster: config.cluster.name, version: VERSION, address, ...backupPlan(overlay, known) }
    },
    record: (complete) => recordBackup(overlay, complete, clusterClock.wallMs()),
  })
  stopSteps.add('backups', () => backups.close())
  serveCursorBases(gateway)
  return [
    live.service,
    brokers.service,
    ...Object.values(hostedServices).map(({ calls }) => calls(gateway, clusterClock, kv)),
    storeService(about, {
      stores,
      storages,
      peers,
      directory,
      pin: async (...pin) => balancing()?.pin(...pin) ?? 'the node is starting',
      publishRecreation: async (service, record) => {
        await level.prepareRecreation(service)
        await recoveryRecords.publish(service, record)
      },
    }),
    backups.table,
    overlay.service,
    clusterService(overlay),
    adminService(admin),
    peerService(peers.handlers, { log }),
    forwardService(gateway, peers.frames),
  ]
}

export async function listenGrpc(
  { config, io, log, plan, security, tlsOption, stopSteps }: NodeContext,
  options: Pick<RpcServerOptions, 'services' | 'admit'>,
  onReloaded: () => void,
): Promise<{ readonly server: RpcServer; readonly grpcErrors: ErrorCounts }> {
  const grpcErrors = new ErrorCounts()
  const server = await io
    .startRpcServer({
      ...options,
      ...(security.access.isEnabled && {
        verify: (call) => security.access.verify(call.transport, call.get('authorization')),
      }),
      bind: config.rpc.bind,
      ...(plan && { limits: { unreadBytesMax: plan.unreadBytes, bufferedRequestBytesMax: plan.requestBytes } }),
      clientCertificate: security.access.isEnabled ? 'optional' : 'required',
      onFailure: ({ code }) => grpcErrors.record(code),
      log,
      ...tlsOption,
    })
    .catch(explainTakenPort('rpc.bind'))
  stopSteps.add('calls and connections', () => server.close(CALLS_END_MS))
  const stopWatching = security.watch(() => server.recheckPermits?.(), onReloaded)
  stopSteps.add('security file watcher', stopWatching)
  return { server, grpcErrors }
}

/** A server does not know which setting gave it its address. */
const explainTakenPort =
  (setting: string) =>
  (thrown: unknown): never => {
    if (!(thrown instanceof KvError) || (thrown.cause as NodeJS.ErrnoException | undefined)?.code !== 'EADDRINUSE')
      throw thrown
    const hint = `stop the process that uses it, or set ${setting} to another port`
    throw new KvError(thrown.code, thrown.message, { hint, cause: thrown.cause })
  }

export function setServing(server: RpcServer, on: boolean): void {
  const services = Object.values(hostedServices).map(({ rpcName }) => rpcName)
  for (const service of ['', 'basekv.v1.BaseKVStore', ...services]) server.setHealth(service, on)
}
