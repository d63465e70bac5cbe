/** Puts or gets through the client library, from a process of its own. */
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import type { Children } from './children.ts'
import type { ClientLoadOptions, ClientLoadResult } from './client-load.ts'
import { CLONE } from './suite-run.ts'

/**
 * @param clone the checkout whose client library is used
 * @throws KvError when a call failed or a put cannot be read back
 */
export async function clientLoad(
  children: Children,
  options: ClientLoadOptions,
  clone: string = CLONE,
): Promise<ClientLoadResult> {
  const script = join(clone, 'packages/testing/bench/src/client-load.ts')
  const printed = await children.run('client', process.execPath, [
    '--conditions=source',
    '--no-warnings',
    script,
    JSON.stringify(options),
  ])
  const result = JSON.parse(printed) as ClientLoadResult
  if (result.failed > 0) {
    throw new KvError('InternalError', `client: ${result.failed} calls failed, the first: ${result.firstFailure}`)
  }
  return result
}
