import { isLoopback, parseAddress } from '@base-kv/rpc/internal'
import { type BrokerConfig, usesTls } from './config.ts'

/** Warnings about listeners that other machines can reach. */
export function exposureWarnings({ listeners, usersFile, clientCertificate }: BrokerConfig): string[] {
  return listeners.flatMap((listener) => {
    if (isLoopback(parseAddress(listener.bind).host)) return []
    if (usesTls(listener) && clientCertificate === 'required') return []
    const where = `mqtt.${listener.protocol}.bind is ${listener.bind}, which is open to the network`
    if (usersFile === null) return `${where} without users: anyone can read and publish every topic; set mqtt.usersFile`
    return usesTls(listener) ? [] : `${where} without TLS: passwords are sent in plain text`
  })
}
