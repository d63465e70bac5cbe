/** Puts through the client library, from a process of its own. */
import { fileURLToPath } from 'node:url'
import { KvError } from '@base-kv/base'
import type { Children } from './children.ts'
import type { ClientLoadOptions, ClientLoadResult } from './client-load.ts'

/** @throws KvError when a put failed or cannot be read back */
export async function clientLoad(children: Children, options: ClientLoadOptions): Promise<ClientLoadResult> {
  const script = fileURLToPath(new URL('client-load.ts', import.meta.url))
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
