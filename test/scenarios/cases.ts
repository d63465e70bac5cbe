/** Loads all cases. The product must get its connections from the simulator, so this first redirects its imports of the RPC package. */
import { registerHooks } from 'node:module'
// It must precede every module that imports a timer.
import '../../packages/testing/sim/src/builtin-hooks.ts'
import type { Case } from './scenario.ts'

export async function loadCases(): Promise<readonly Case[]> {
  const simulatedRpc = new URL('simulated-rpc.ts', import.meta.url).href
  registerHooks({
    resolve: (specifier, context, next) =>
      next(specifier === '@base-kv/rpc' && context.parentURL !== simulatedRpc ? simulatedRpc : specifier, context),
  })
  return [
    ...(await import('./orders.ts')).orders,
    ...(await import('./jobs.ts')).jobs,
    ...(await import('./coordination.ts')).coordination,
    ...(await import('./expiry.ts')).expiry,
    ...(await import('./sensors.ts')).sensors,
    ...(await import('./fleet.ts')).fleet,
    ...(await import('./growth.ts')).growth,
    ...(await import('./planned.ts')).planned,
    ...(await import('./failover.ts')).failover,
    ...(await import('./regions.ts')).regions,
    ...(await import('./bad-day.ts')).badDay,
    ...(await import('./larger-than-memory.ts')).largerThanMemory,
  ]
}
