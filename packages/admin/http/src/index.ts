/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  ADMIN_PATH, type AdminNode, type AdminServer, type AdminServerOptions, adminService, HttpError, type KeyRoutesOptions,
  type Lifecycle, type LifecycleProgress, type LocalAdminServer, type MetricFamily, type Reading, startAdminServer,
  startLocalAdminServer, type StopCheck,
} from './internal.ts'
export { type Figure } from './released.ts'
