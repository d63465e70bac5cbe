/** admin/http: the admin API. Start with admin-server.ts; the routes are in the *-endpoints.ts files. */
export type { AdminNode, KeyTraffic, MetricFamily, Reading } from './admin-node.ts'
export { ADMIN_PATH, adminService } from './admin-service.ts'
export {
  type AdminServer,
  type AdminServerOptions,
  type LocalAdminServer,
  startAdminServer,
  startLocalAdminServer,
} from './admin-server.ts'
export type { AdminResponses } from './endpoints.ts'
export type { AcceptedSize, Lifecycle, LifecycleProgress, NodeNames, NodeSelection, StopCheck } from './lifecycle.ts'
export type { ListedMqttClient, MqttClient, MqttClientPage, MqttOverview } from './mqtt-overview.ts'
export { HttpError } from './problem.ts'
export type { CursorBases } from './keys/event-ids.ts'
export type { KeyRoutesOptions } from './keys/add-key-routes.ts'
