import { KvError } from '@base-kv/base'

const INSTEAD = new Map([
  ['dist.worker', '`base-kv mqtt subscription` or the DistWorker gRPC service'],
  ['inbox.store', '`base-kv mqtt session` or the InboxStore gRPC service'],
  ['retain.store', '`base-kv mqtt retained` or the RetainStore gRPC service'],
])

/**
 * Rejects a key-value operation addressed to an MQTT service. Every service numbers its commands from 1, so inbox.store
 * would execute a put as its own command 1. Unknown names are left to the gateway, which reports NotFound.
 */
export function refuseOtherService(store: string): KvError | null {
  const instead = INSTEAD.get(store)
  if (instead === undefined) return null
  return new KvError('BadRequest', `${store} does not support key-value operations`, {
    hint: `use kv.store for keys and values; for ${store}, use ${instead}`,
  })
}
