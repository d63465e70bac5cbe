import { type BrokerConfig, openListeners, usesTls } from './config.ts'

/** Warnings about listeners over which passwords cross the network unencrypted. */
export function exposureWarnings(config: BrokerConfig): string[] {
  if (config.usersFile === null) return []
  return openListeners(config)
    .filter((listener) => !usesTls(listener))
    .map(
      ({ protocol, bind }) =>
        `mqtt.${protocol}.bind is ${bind}, which is open to the network without TLS: passwords are sent in plain text`,
    )
}
