/** `node start-process.ts DIRECTORY [KILL_POINT]` opens and closes a store. */
import { flushCompileCache } from 'node:module'
import { armKillPoint } from '@base-kv/base'
import { open } from './fixtures.ts'

const [, , directory, point] = process.argv as [string, string, string, string?]
flushCompileCache()
if (point) armKillPoint(point, () => process.kill(process.pid, 'SIGKILL'))
await (await open(directory)).close()
