/** The Node.js client library of each system. */
import type { Side } from './options.ts'

interface Library {
  put(key: Buffer, value: Buffer): Promise<unknown>
  get(key: Buffer): Promise<Uint8Array | null | undefined>
  close(): void
}

export async function openLibrary(side: Side | undefined, endpoints: readonly string[]): Promise<Library> {
  if (side !== 'etcd') return (await import('@base-kv/client/internal')).openClient({ endpoints, timeoutMs: 5_000 })
  const { Etcd3 } = await import('etcd3')
  const etcd = new Etcd3({ hosts: [...endpoints] })
  return {
    put: (key, value) => etcd.put(key).value(value).exec(),
    get: (key) => etcd.get(key).buffer(),
    close: () => etcd.close(),
  }
}
