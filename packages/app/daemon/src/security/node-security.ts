/** A node's certificates and access policy: loaded at start, and reloaded when their files change. */
import type { X509Certificate } from 'node:crypto'
import { stat } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { AccessControl, certificateUser, type Policy, type TokenVerifier } from '@base-kv/access'
import { type Clock, KvError, type Log, type Timers, toKvError } from '@base-kv/base'
import { type FollowedFiles, followFiles, watchCertificate } from '@base-kv/process'
import {
  certificateProblem,
  chainOf,
  describeCertificate,
  namesOf,
  parseAddress,
  parseCertificates,
  readTls,
  type TlsOptions,
} from '@base-kv/rpc'
import type { NodeConfig } from '../config/index.ts'
import { lacksGossipSecret, sortSecrets } from '../config/relations.ts'
import { type AccessFile, accessFileReader } from './access-file.ts'

const CLOCK_SKEW_MS = 60_000

type SecurityConfig = Required<Pick<NodeConfig, 'tls' | 'auth' | 'rpc' | 'cluster'>>

interface SecurityDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly log: Log
  /** Absent when the configuration is only checked. */
  readonly tokens?: TokenVerifier
}

interface ChainInUse {
  /** The setting that names its first certificate. */
  readonly setting: string
  readonly links: readonly X509Certificate[]
}

export interface LoadFailure {
  readonly what: string
  readonly reason: string
  /** The node has what it needs for now, also after a restart. */
  readonly isHarmless?: boolean
  readonly hint?: string
}

export class NodeSecurity {
  /** Always yields the current certificates. */
  readonly tls: TlsOptions | undefined
  readonly access: AccessControl
  chains: readonly ChainInUse[]
  readonly #config: SecurityConfig
  readonly #deps: SecurityDeps
  #accessFile: AccessFile | null
  #files: FollowedFiles | undefined
  #reloadFailures: readonly LoadFailure[] = []
  #stopExpiryWatches: (() => void)[] | undefined

  /** @throws KvError BadConfig */
  static async load({ tls, rpc, auth, cluster }: NodeConfig, deps: SecurityDeps): Promise<NodeSecurity> {
    const config = { tls, rpc, cluster, auth: auth ?? { file: null, nodeToken: null } }
    const certificates = config.tls ? await readTls(config.tls) : undefined
    const accessFile = config.auth.file === null ? null : await accessFileReader(config.auth.file)()
    const refusal = missingNodeRole(config, certificates, accessFile?.policy)
    if (refusal) throw refusal
    return new NodeSecurity(config, certificates, accessFile, deps)
  }

  private constructor(
    config: SecurityConfig,
    tls: TlsOptions | undefined,
    accessFile: AccessFile | null,
    deps: SecurityDeps,
  ) {
    this.#config = config
    this.#deps = deps
    this.tls = tls
    this.chains = tls ? chainsOf(tls) : []
    this.#accessFile = accessFile
    this.access = new AccessControl({ policy: accessFile?.policy ?? null, nodeToken: config.auth.nodeToken }, deps)
  }

  /** Identifies the access file in use. Empty with TLS alone, and undefined without either. */
  get accessDigest(): string | undefined {
    return this.#accessFile?.digest ?? (this.tls && '')
  }

  loadFailures(): LoadFailure[] {
    const ofIssuers = (this.#deps.tokens?.failures() ?? []).map(
      ({ name, reason, hasKeys, outlastsRestart = false }) => ({
        what: `the keys of the issuer ${name}`,
        reason,
        isHarmless: outlastsRestart,
        ...(!hasKeys && { hint: 'repair its key file or JWKS server, or remove the issuer from auth.file' }),
      }),
    )
    return [...this.#reloadFailures, ...ofIssuers]
  }

  /** Faults that do not prevent a start. */
  async warnings(): Promise<string[]> {
    const { tls, auth, rpc, cluster } = this.#config
    const exposed = async (setting: string, path: string | null | undefined, bits: number, verb: string) => {
      const mode = path ? ((await stat(path).catch(() => null))?.mode ?? 0) : 0
      return (mode & bits) !== 0 && `${setting}: all users can ${verb} ${path}; run chmod 600 on it`
    }
    return [
      this.#problemOf(this.tls),
      sortSecrets(cluster.secret).placeholder &&
        'cluster.secret still contains a placeholder from the manual, which everyone knows; finish changing it',
      tls &&
        lacksGossipSecret(this.#config) &&
        `cluster.secret is not set, and TLS does not cover gossip: anyone who can send UDP to ${rpc.bind} can disrupt the cluster; set the same cluster.secret on every node`,
      await exposed('tls.key', tls?.key, 0o006, 'access'),
      await exposed('tls.clientKey', tls?.clientKey, 0o006, 'access'),
      await exposed('tls.passphraseFile', tls?.passphraseFile, 0o006, 'access'),
      await exposed('auth.file', auth.file, 0o002, 'write'),
      ...(this.#accessFile?.warnings ?? []),
    ].filter((warning) => typeof warning === 'string')
  }

  /** @returns stops watching */
  watch(onPolicyChanged: () => void, onReloaded: () => void): () => void {
    const { tls, auth } = this.#config
    const paths = [...Object.values({ ...tls }), auth.file].filter((path) => typeof path === 'string')
    if (paths.length === 0) return () => {}
    this.#watchExpiry()
    const readAccessFile = auth.file === null ? undefined : accessFileReader(auth.file)
    this.#files = followFiles(paths, this.#deps.timers, async () => {
      const before = this.#accessFile
      this.#apply(
        await readAccessFile?.(before?.policy).catch(toKvError),
        await this.#readCertificates().catch(toKvError),
      )
      if (this.#accessFile !== before) onPolicyChanged()
      onReloaded()
      return this.#reloadFailures.length === 0
    })
    return () => {
      this.#files?.stop()
      this.#stopExpiryWatches?.forEach((stop) => stop())
      this.#stopExpiryWatches = undefined
    }
  }

  /** Reads the files and the keys of token issuers now, instead of at their next poll. */
  reload(): void {
    this.#files?.reload()
    this.#deps.tokens?.reloadKeys()
  }

  /**
   * Applies both together if they fit, because each may need the other when the node's certificate gets a new name. Otherwise
   * each must fit the other's version in use, so that a faulty certificate does not hold up a revocation.
   */
  #apply(access: AccessFile | KvError | undefined, tls: TlsOptions | KvError | undefined): void {
    const config = this.#config
    if (access instanceof KvError || tls instanceof KvError || missingNodeRole(config, tls, access?.policy)) {
      if (!(access instanceof KvError)) access = missingNodeRole(config, this.tls, access?.policy) ?? access
      const { policy } = (access instanceof KvError ? this.#accessFile : access) ?? {}
      if (!(tls instanceof KvError)) tls = missingNodeRole(config, tls, policy) ?? tls
    }
    const failures: LoadFailure[] = []
    if (access instanceof KvError) failures.push(this.#failure('the access file', access))
    else if (access) this.#useAccessFile(access)
    if (tls instanceof KvError) failures.push(this.#failure('the certificates', tls))
    else if (tls) this.#useCertificates(tls)
    this.#reloadFailures = failures
  }

  /** Logs the error, unless the previous attempt had the same. */
  #failure(what: string, { message, hint }: KvError): LoadFailure {
    if (!this.#reloadFailures.some((known) => known.what === what && known.reason === message))
      this.#deps.log.error(`cannot reload ${what}; keeping the previous version`, { error: message, hint })
    return {
      what,
      reason: message,
      hint: 'the node keeps what it has loaded before; repair the file before you restart it',
    }
  }

  #useAccessFile(loaded: AccessFile): void {
    if (loaded.digest === this.#accessFile?.digest) return
    for (const warning of loaded.warnings) this.#deps.log.warn('configuration warning', { warning })
    this.#accessFile = loaded
    this.access.setPolicy(loaded.policy)
    this.#deps.log.info('reloaded the access file', { file: this.#config.auth.file })
  }

  /** @throws KvError BadConfig if they are faulty and those in use are not */
  async #readCertificates(): Promise<TlsOptions | undefined> {
    if (this.#config.tls === null) return undefined
    const certificates = await readTls(this.#config.tls)
    if (isDeepStrictEqual(certificates, this.tls)) return certificates
    // A certificate issued just now by a host with a faster clock becomes valid by itself.
    const problem = this.#problemOf(certificates, CLOCK_SKEW_MS)
    if (problem && !this.#problemOf(this.tls))
      throw new KvError('BadConfig', problem, { hint: 'see docs/security.md#use-your-own-ca' })
    return certificates
  }

  #useCertificates(certificates: TlsOptions): void {
    if (this.tls === undefined || isDeepStrictEqual(certificates, this.tls)) return
    const problem = this.#problemOf(certificates, CLOCK_SKEW_MS)
    // In place, because servers and channels read the object again for each new connection.
    Object.assign(this.tls, certificates)
    this.chains = chainsOf(certificates)
    this.#deps.log.info('reloaded the certificates', problem ? { problem } : {})
    if (this.#stopExpiryWatches) this.#watchExpiry()
  }

  #watchExpiry(): void {
    this.#stopExpiryWatches?.forEach((stop) => stop())
    this.#stopExpiryWatches = this.chains.map(({ setting, links }) =>
      watchCertificate(Buffer.from(links.join('')), this.#deps, setting),
    )
  }

  #problemOf(tls: TlsOptions | undefined, aheadMs = 0): string | undefined {
    if (tls === undefined) return undefined
    const { ca, cert, clientCert } = tls
    const { host } = parseAddress(this.#config.rpc.advertise ?? this.#config.rpc.bind)
    const nowMs = this.#deps.clock.wallMs() + aheadMs
    const usages = clientCert ? (['serverAuth'] as const) : (['serverAuth', 'clientAuth'] as const)
    const asServer = certificateProblem(cert, { ca, usages, host, nowMs })
    if (asServer) return `tls.cert: the certificate ${asServer}`
    const asClient = clientCert && certificateProblem(clientCert, { ca, usages: ['clientAuth'], nowMs })
    return asClient && `tls.clientCert: the certificate ${asClient}`
  }
}

const chainsOf = ({ ca, cert, clientCert }: TlsOptions): ChainInUse[] => [
  { setting: 'tls.cert', links: chainOf(cert, ca).links },
  ...(clientCert ? [{ setting: 'tls.clientCert', links: chainOf(clientCert, ca).links }] : []),
]

/** Every node has the same file, so one that omits this node would cut it off from the cluster. */
function missingNodeRole(
  { auth }: SecurityConfig,
  tls: TlsOptions | undefined,
  policy: Policy | undefined,
): KvError | undefined {
  const [leaf] = tls ? parseCertificates(tls.clientCert ?? tls.cert) : []
  if (!policy || !leaf || auth.nodeToken !== null) return undefined
  const names = namesOf(leaf)
  const found = certificateUser(policy, names)
  if (typeof found !== 'string' && found.owner.has('node')) return undefined
  const name = names.commonName || describeCertificate(leaf)
  const reason = typeof found === 'string' ? found : `"${found.name}" belongs to the user ${found.owner.name}`
  return new KvError('BadConfig', `${auth.file} does not grant the role node to this node's certificate "${name}"`, {
    hint: `${reason}; list a name of every node certificate under a user with the role node`,
  })
}
