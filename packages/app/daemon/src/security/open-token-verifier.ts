import { createHash } from 'node:crypto'
import { dirname, join } from 'node:path'
import { TokenVerifier } from '@base-kv/access'
import type { Log } from '@base-kv/base'
import { realClock, realTimers } from '@base-kv/process'
import type { DurableFile } from '@base-kv/overlay'
import type { NodeConfig } from '../config/index.ts'
import type { NodeIoDeps } from '../node-io.ts'

/** Saves the keys from each JWKS server in the data directory. */
export function openTokenVerifier({ auth, dataDir }: NodeConfig, io: NodeIoDeps, log: Log): TokenVerifier {
  const fileOf = (url: string): DurableFile =>
    io.keptFile(join(dataDir, `jwks-${createHash('sha256').update(url).digest('hex').slice(0, 16)}.json`))
  return new TokenVerifier({
    clock: realClock,
    timers: realTimers,
    log,
    directory: dirname(auth?.file ?? ''),
    savedKeys: { read: (url) => fileOf(url).read(), write: (url, text) => fileOf(url).write(text) },
  })
}
