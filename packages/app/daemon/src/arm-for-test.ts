/** Arms a kill point (base/src/kill-point.ts) for crash tests. */
import { armKillPoint, type Log } from '@base-kv/base'

/**
 * @param requested the value of BASE_KV_KILL_POINT at start-up
 * @throws KvError BadConfig
 */
export function armTestKillPoint(requested: string | undefined, log: Log): void {
  if (requested === undefined || requested === '') return
  const point = armKillPoint(requested, () => {
    log.error('kills itself', { point })
    process.kill(process.pid, 'SIGKILL')
  })
  log.error('BASE_KV_KILL_POINT is set: this process will kill itself; for tests only', { point: requested })
}
