/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  ADMIN_PATH, type AdminServer, type AdminServerOptions, adminService, HttpError, type KeyRoutesOptions,
  type LifecycleProgress, type LocalAdminServer, type MetricFamily, type Reading, type StopCheck,
} from './internal.ts'
export { type AdminNode, type Figure, type Lifecycle, startAdminServer, startLocalAdminServer } from './released.ts'
