/** The brokers and credentials of `load --mqtt`, from flags or else from the environment. */
import { readFile } from 'node:fs/promises'
import { createSecureContext, type SecureContext } from 'node:tls'
import { KvError } from '@base-kv/base'
import { trustStoreOf } from '@base-kv/rpc'
import { type ClientFlags, parseDuration } from '../client-options.ts'
import { passphraseFileOf } from '../security/client-credentials.ts'
import { passwordOf } from '../security/read-password.ts'

/** Where `cluster up --mqtt` starts them. */
const DEFAULT_BROKERS = '127.0.0.1:1883,127.0.0.1:1884,127.0.0.1:1885'
const ADDRESS = /^(?:mqtt(s)?:\/\/)?(?:\[([\da-f:.]+)\]|((?!\d+(?::|$))[\w.-]+))(?::(\d{1,5}))?\/?$/i
const FIELD_BYTES_MAX = 65_535

export interface MqttFlags extends ClientFlags {
  /** True if the flag has no value. */
  readonly mqtt: string | true
  readonly mqttUser?: string
  readonly mqttPasswordFile?: string
  readonly mqttCa?: string
}

export interface BrokerAddress {
  /** The address as the user wrote it. */
  readonly name: string
  readonly host: string
  readonly port: number
  readonly isTls: boolean
}

export interface MqttSettings {
  readonly brokers: readonly BrokerAddress[]
  readonly credentials: { readonly username?: string; readonly password?: Buffer }
  readonly secureContext: SecureContext | undefined
  /** For each request, including reconnects, and for a silent connection. */
  readonly timeoutMs: number
}

/** @throws KvError BadRequest */
export function parseBrokers(list: string | true): BrokerAddress[] {
  return (list === true ? DEFAULT_BROKERS : list).split(',').map((text) => {
    const name = text.trim()
    // The error omits the address, because it may hold a password.
    if (list !== true && list.includes('@')) {
      throw new KvError('BadRequest', 'a broker address must not contain credentials', {
        hint: 'use --mqtt-user, and --mqtt-password-file or BASE_KV_MQTT_PASSWORD',
      })
    }
    const [, tls, ipv6, host = ipv6, port = tls ? 8883 : 1883] = ADDRESS.exec(name) ?? []
    if (host && Number(port) >= 1 && Number(port) <= 65_535)
      return { name, host, port: Number(port), isTls: Boolean(tls) }
    throw new KvError('BadRequest', `"${name}" is not a broker address`, {
      hint: 'use host:port or mqtts://host:port, separated by commas',
    })
  })
}

/** @throws KvError BadRequest, or BadConfig for an unusable file */
export async function mqttSettings(flags: MqttFlags): Promise<MqttSettings> {
  const brokers = parseBrokers(flags.mqtt)
  const hasTls = brokers.some(({ isTls }) => isTls)
  if (flags.mqttCa !== undefined && !hasTls)
    throw new KvError('BadRequest', '--mqtt-ca requires TLS', { hint: 'give the brokers as --mqtt mqtts://host:port' })
  return {
    brokers,
    credentials: await credentialsOf(flags),
    secureContext: hasTls ? await secureContextOf(flags) : undefined,
    timeoutMs: parseDuration(flags.timeout),
  }
}

async function credentialsOf({ mqttUser, mqttPasswordFile }: MqttFlags): Promise<MqttSettings['credentials']> {
  const username = mqttUser ?? process.env.BASE_KV_MQTT_USER
  const password =
    mqttPasswordFile === undefined
      ? process.env.BASE_KV_MQTT_PASSWORD
      : passwordOf(await read(mqttPasswordFile), `"${mqttPasswordFile}"`)
  if (password?.length && !username)
    throw new KvError('BadRequest', 'an MQTT password requires a user name', { hint: 'give --mqtt-user' })
  if ([username, password].some((text) => Buffer.byteLength(text ?? '') > FIELD_BYTES_MAX))
    throw new KvError('BadRequest', `an MQTT user name or password may have at most ${FIELD_BYTES_MAX} bytes`)
  return { ...(username && { username }), ...(password?.length ? { password: Buffer.from(password) } : {}) }
}

async function secureContextOf(flags: MqttFlags): Promise<SecureContext> {
  const { env } = process
  const files = [
    flags.mqttCa ?? flags.tlsCa ?? env.BASE_KV_TLS_CA,
    flags.tlsCert ?? env.BASE_KV_TLS_CERT,
    flags.tlsKey ?? env.BASE_KV_TLS_KEY,
    passphraseFileOf(flags),
  ]
  const [ca, cert, key, passphrase] = await Promise.all(files.map(async (file) => (file ? read(file) : undefined)))
  try {
    return createSecureContext({
      ca: ca && trustStoreOf(ca),
      cert,
      key,
      passphrase: passphrase?.toString().split(/\r?\n/)[0],
    })
  } catch (cause) {
    throw new KvError('BadConfig', `cannot use the TLS files: ${(cause as Error).message}`, {
      hint: 'give a certificate and its key in PEM format',
      cause,
    })
  }
}

const read = (file: string): Promise<Buffer> =>
  readFile(file).catch((cause: NodeJS.ErrnoException) => {
    throw new KvError('BadConfig', `cannot read "${file}": ${cause.code}`, { hint: 'check the path', cause })
  })
