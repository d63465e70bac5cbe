/** The broker's certificates, token and users: loaded at start, and reloaded when their files change. */
import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { checkKeyFiles, parseToken } from '@base-kv/access/internal'
import { KvError, type Log, toKvError } from '@base-kv/base/internal'
import { realClock, realTimers, watchCertificate, watchFiles } from '@base-kv/config/internal'
import {
  chainOf,
  type ClientTlsOptions,
  readTls,
  readTlsSection,
  type TlsOptions,
  type TokenFunction,
} from '@base-kv/rpc/internal'
import type { BrokerConfig, ListenerTlsPaths } from './config.ts'
import { parseUsers, usersWarnings } from './users-file.ts'
import type { Users } from './users.ts'

export interface Credentials {
  /** Credentials for connecting to the cluster. The members of `tls` always yield the current files. */
  readonly cluster: { readonly tls?: ClientTlsOptions; readonly token?: string | TokenFunction }
  /** The listeners' certificate. Its members also yield the current files. */
  readonly certificate: TlsOptions | undefined
  /** The certificates whose expiry matters now, as PEM, by the setting that names them. */
  chains(): [setting: string, pem: Buffer][]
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
  let fileToken = config.token === null && tokenFile !== null ? await readToken(tokenFile) : ''
  const token = config.token ?? (fileToken && ((): string => fileToken))
  const tls = clusterTls && (await readTls(clusterTls))
  const certificate = listenerTls && (await readKeyPair(listenerTls))
  const chains: Credentials['chains'] = () => {
    const inUse = tls?.cert && Buffer.from(chainOf(tls.cert, tls.ca).links.join(''))
    const files = {
      'tls.cert': inUse,
      'mqtt.tls.cert': certificate?.cert,
      'mqtt.tls.ca': listenerTls?.ca ? certificate?.ca : undefined,
    }
    return Object.entries(files).flatMap(([setting, pem]) => (pem ? [[setting, pem]] : []))
  }
  const loadUsers = async (text: string, file: string): Promise<Users> => {
    const loaded = parseUsers(text, file)
    await checkKeyFiles(loaded.identities?.issuers ?? [], dirname(usersFile ?? ''))
    for (const warning of usersWarnings(text, file, loaded)) log.warn('configuration warning', { warning })
    return loaded
  }
  let usersText = usersFile === null ? '' : await readUsersText(usersFile)
  const users = usersFile === null ? null : await loadUsers(usersText, `mqtt.usersFile ${usersFile}`)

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
        handlers.usersChanged(await loadUsers(text, usersFile))
        usersText = text
        return true
      })
    }
    if (tokenFile !== null && fileToken) {
      follow('tokenFile', [tokenFile], async () => {
        const before = fileToken
        fileToken = await readToken(tokenFile)
        return fileToken !== before
      })
    }
    const watchExpiries = (): (() => void)[] =>
      chains().map(([setting, pem]) => watchCertificate(pem, { clock: realClock, timers: realTimers, log }, setting))
    let expiryWatches = watchExpiries()
    const stopExpiryWatches = (): void => expiryWatches.forEach((stop) => stop())
    stops.push(stopExpiryWatches)
    /** In place, because servers and channels read the object again for each new connection. */
    const update = <T extends object>(current: T, loaded: T): boolean => {
      if (isDeepStrictEqual(current, loaded)) return false
      Object.assign(current, loaded)
      stopExpiryWatches()
      expiryWatches = watchExpiries()
      return true
    }
    if (clusterTls && tls) follow('tls', Object.values(clusterTls), async () => update(tls, await readTls(clusterTls)))
    if (listenerTls && certificate)
      follow('mqtt.tls', Object.values(listenerTls), async () => update(certificate, await readKeyPair(listenerTls)))
    return () => stops.forEach((stop) => stop())
  }
  return {
    cluster: { ...(tls && { tls }), ...(token && { token }) },
    certificate: certificate ?? undefined,
    chains,
    users,
    watch,
  }
}

const read = (setting: string, path: string): Promise<Buffer> =>
  readFile(path).catch((cause: unknown) => {
    throw new KvError('BadConfig', `cannot read ${setting} "${path}"`, { hint: 'name a readable file', cause })
  })

const readUsersText = async (path: string): Promise<string> => String(await read('mqtt.usersFile', path))

const readToken = async (path: string): Promise<string> =>
  parseToken(String(await read('tokenFile', path)), `tokenFile "${path}"`)

async function readKeyPair(paths: ListenerTlsPaths): Promise<TlsOptions> {
  const tls = (await readTlsSection('mqtt.tls', paths)) as TlsOptions
  // Without a CA no client certificate is requested, so this one is never used.
  return paths.ca ? tls : { ...tls, ca: tls.cert }
}
