/** The broker's certificates, token and users: loaded at start, and except for the token reloaded when their files change. */
import { readFile } from 'node:fs/promises'
import { createSecureContext } from 'node:tls'
import { isDeepStrictEqual } from 'node:util'
import { parseToken } from '@base-kv/access/internal'
import { KvError, type Log, toKvError } from '@base-kv/base/internal'
import { realClock, realTimers, watchCertificate, watchFiles } from '@base-kv/config/internal'
import { type ClientTlsOptions, parseCertificates, readTls, type TlsOptions } from '@base-kv/rpc/internal'
import type { BrokerConfig, KeyPairPaths } from './config.ts'
import { parseUsers, usersWarnings } from './users-file.ts'
import type { Users } from './users.ts'

export interface Credentials {
  /** Credentials for connecting to the cluster. The members of `tls` always yield the current files. */
  readonly cluster: { readonly tls?: ClientTlsOptions; readonly token?: string }
  /** The listeners' certificate. Its members also yield the current files. */
  readonly certificate: TlsOptions | undefined
  /** The users as loaded at startup. */
  readonly users: Users | null
  /** @returns stops watching */
  watch(handlers: ReloadHandlers): () => void
}

export interface ReloadHandlers {
  usersChanged(users: Users): void
  /** Reports whether the setting's files on disk are the ones in use. */
  reloaded(setting: string, isLoaded: boolean): void
}

/** @throws KvError BadConfig */
export async function loadCredentials(config: BrokerConfig, log: Log): Promise<Credentials> {
  const { clusterTls, listenerTls, usersFile, tokenFile } = config
  const token = config.token ?? (tokenFile === null ? null : await readToken(tokenFile))
  const tls = clusterTls && (await readTls(clusterTls))
  const certificate = listenerTls && (await readKeyPair(listenerTls))
  const loadUsers = (text: string, file: string): Users => {
    const loaded = parseUsers(text, file)
    for (const warning of usersWarnings(text, file, loaded)) log.warn('configuration warning', { warning })
    return loaded
  }
  let usersText = usersFile === null ? '' : await readUsersText(usersFile)
  const users = usersFile === null ? null : loadUsers(usersText, `mqtt.usersFile ${usersFile}`)

  const watch = (handlers: ReloadHandlers): (() => void) => {
    const stops: (() => void)[] = []
    /** @param reload resolves to whether anything changed */
    const follow = (setting: string, paths: readonly string[], reload: () => Promise<boolean>): void => {
      const run = async (): Promise<void> => {
        try {
          if (await reload()) log.info(`reloaded ${setting}`)
          handlers.reloaded(setting, true)
        } catch (thrown) {
          const { message, hint } = toKvError(thrown)
          log.error(`cannot reload ${setting}; keeping the previous version`, { error: message, hint })
          handlers.reloaded(setting, false)
        }
      }
      handlers.reloaded(setting, true)
      stops.push(watchFiles(paths, realTimers, run))
    }
    if (usersFile !== null) {
      follow('mqtt.usersFile', [usersFile], async () => {
        const text = await readUsersText(usersFile)
        if (text === usersText) return false
        handlers.usersChanged(loadUsers(text, usersFile))
        usersText = text
        return true
      })
    }
    if (clusterTls && tls) follow('tls', Object.values(clusterTls), async () => update(tls, await readTls(clusterTls)))
    if (listenerTls && certificate) {
      const watchExpiry = () => watchCertificate(certificate.cert, { clock: realClock, timers: realTimers, log })
      let stopExpiryWatch = watchExpiry()
      stops.push(() => stopExpiryWatch())
      follow('mqtt.tls', [listenerTls.cert, listenerTls.key], async () => {
        if (!update(certificate, await readKeyPair(listenerTls))) return false
        stopExpiryWatch()
        stopExpiryWatch = watchExpiry()
        return true
      })
    }
    return () => stops.forEach((stop) => stop())
  }
  return {
    cluster: { ...(tls && { tls }), ...(token && { token }) },
    certificate: certificate ?? undefined,
    users,
    watch,
  }
}

/** In place, because servers and channels read the object again for each new connection. @returns whether it changed */
function update<T extends object>(current: T, loaded: T): boolean {
  if (isDeepStrictEqual(current, loaded)) return false
  Object.assign(current, loaded)
  return true
}

const read = (setting: string, path: string): Promise<Buffer> =>
  readFile(path).catch((cause: unknown) => {
    throw new KvError('BadConfig', `cannot read ${setting} "${path}"`, { hint: 'name a readable file', cause })
  })

const readUsersText = async (path: string): Promise<string> => String(await read('mqtt.usersFile', path))

const readToken = async (path: string): Promise<string> =>
  parseToken(String(await read('tokenFile', path)), `tokenFile "${path}"`)

async function readKeyPair(paths: KeyPairPaths): Promise<TlsOptions> {
  const [cert, key] = [await read('mqtt.tls.cert', paths.cert), await read('mqtt.tls.key', paths.key)]
  try {
    if (parseCertificates(cert).length === 0 || key.length === 0) throw new Error('a file is empty or is not valid PEM')
    createSecureContext({ cert, key })
  } catch (cause) {
    throw new KvError('BadConfig', `mqtt.tls.cert and mqtt.tls.key cannot be used: ${(cause as Error).message}`, {
      hint: 'both must be PEM files, and the key must match the certificate',
      cause,
    })
  }
  // No client certificate is requested, so the CA is never used.
  return { ca: cert, cert, key }
}
