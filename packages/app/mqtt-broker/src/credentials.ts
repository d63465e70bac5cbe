/** The broker's certificates, token and users: loaded at start, and reloaded when their files change. */
import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { checkKeyFiles, parseToken } from '@base-kv/access'
import { KvError, type Log, toKvError } from '@base-kv/base'
import {
  type FollowedFiles,
  followFiles,
  parseOnChange,
  realClock,
  realTimers,
  watchCertificate,
} from '@base-kv/process'
import {
  chainOf,
  type ClientTlsOptions,
  readTls,
  readTlsSection,
  type TlsOptions,
  type TokenFunction,
} from '@base-kv/rpc'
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
  watch(handlers: ReloadHandlers): FollowedFiles
}

export interface ReloadHandlers {
  usersChanged(users: Users): void
  /** The listeners' certificate or CAs have changed. */
  certificateChanged(certificate: TlsOptions): void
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
  const readUsers = usersFile === null ? null : usersReader(usersFile, log)
  const users = (await readUsers?.()) ?? null

  const watch = (handlers: ReloadHandlers): FollowedFiles => {
    const followed: FollowedFiles[] = []
    const follow = (setting: string, paths: readonly string[], reload: () => Promise<boolean>): void => {
      handlers.reloaded(setting, true)
      followed.push(followFiles(paths, realTimers, reporting(setting, reload, { handlers, log })))
    }
    if (usersFile !== null) {
      follow('mqtt.usersFile', [usersFile], async () => {
        const changed = await readUsers?.()
        if (changed) handlers.usersChanged(changed)
        return changed !== undefined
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
    /** In place, because servers and channels read the object again for each new connection. */
    const update = <T extends object>(current: T, loaded: T): boolean => {
      if (isDeepStrictEqual(current, loaded)) return false
      Object.assign(current, loaded)
      stopExpiryWatches()
      expiryWatches = watchExpiries()
      return true
    }
    if (clusterTls && tls) follow('tls', Object.values(clusterTls), async () => update(tls, await readTls(clusterTls)))
    if (listenerTls && certificate) {
      follow('mqtt.tls', Object.values(listenerTls), async () => {
        const hasChanged = update(certificate, await readKeyPair(listenerTls))
        if (hasChanged) handlers.certificateChanged(certificate)
        return hasChanged
      })
    }
    return {
      reload: () => followed.forEach((files) => files.reload()),
      stop() {
        for (const files of followed) files.stop()
        stopExpiryWatches()
      },
    }
  }
  return {
    cluster: { ...(tls && { tls }), ...(token && { token }) },
    certificate: certificate ?? undefined,
    chains,
    users,
    watch,
  }
}

/**
 * @param reload resolves to whether anything changed
 * @returns runs `reload`, reports the outcome, and resolves to whether it succeeded. A repeated error is logged once.
 */
function reporting(
  setting: string,
  reload: () => Promise<boolean>,
  { handlers, log }: { readonly handlers: ReloadHandlers; readonly log: Log },
): () => Promise<boolean> {
  let failure: string | undefined
  return async () => {
    try {
      if (await reload()) log.info(`reloaded ${setting}`)
      failure = undefined
    } catch (thrown) {
      const { message, hint } = toKvError(thrown)
      if (message !== failure)
        log.error(`cannot reload ${setting}; keeping the previous version`, { error: message, hint })
      failure = message
    }
    handlers.reloaded(setting, failure === undefined)
    return failure === undefined
  }
}

const read = (setting: string, path: string): Promise<Buffer> =>
  readFile(path).catch((cause: unknown) => {
    throw new KvError('BadConfig', `cannot read ${setting} "${path}"`, { hint: 'name a readable file', cause })
  })

/** @returns reads the users, and resolves to undefined if the file has not changed since its last success */
function usersReader(path: string, log: Log): () => Promise<Users | undefined> {
  const file = `mqtt.usersFile ${path}`
  const parse = parseOnChange((text) => parseUsers(text, file))
  let inUse: { readonly text: string; readonly users: Users } | undefined
  return async () => {
    const text = String(await read('mqtt.usersFile', path))
    if (text === inUse?.text) return undefined
    const users = await parse(text)
    const ofKeys = await checkKeyFiles(users.identities?.issuers ?? [], dirname(path), inUse?.users.identities?.issuers)
    for (const warning of [...usersWarnings(text, file, users), ...ofKeys])
      log.warn('configuration warning', { warning })
    inUse = { text, users }
    return users
  }
}

const readToken = async (path: string): Promise<string> =>
  parseToken(String(await read('tokenFile', path)), `tokenFile "${path}"`)

async function readKeyPair(paths: ListenerTlsPaths): Promise<TlsOptions> {
  const tls = (await readTlsSection('mqtt.tls', paths)) as TlsOptions
  // Without a CA no client certificate is requested, so this one is never used.
  return paths.ca ? tls : { ...tls, ca: tls.cert }
}
