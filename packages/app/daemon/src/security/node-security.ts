/** A node's certificates and access policy: loaded at start, and reloaded when their files change. */
import type { X509Certificate } from 'node:crypto'
import { readFile, stat } from 'node:fs/promises'
import { dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import {
  AccessControl,
  certificateUser,
  checkKeyFiles,
  parsePolicy,
  type Policy,
  policyDigest,
  type TokenVerifier,
  yamlWarnings,
} from '@base-kv/access/internal'
import { type Clock, KvError, type Log, type Timers, toKvError } from '@base-kv/base/internal'
import { watchCertificate, watchFiles } from '@base-kv/config/internal'
import {
  certificateProblem,
  chainOf,
  describeCertificate,
  isLoopback,
  namesOf,
  parseAddress,
  parseCertificates,
  readTls,
  type TlsOptions,
} from '@base-kv/rpc/internal'
import type { NodeConfig } from '../config/index.ts'

const CLOCK_SKEW_MS = 60_000

type SecurityConfig = Required<Pick<NodeConfig, 'tls' | 'auth' | 'rpc' | 'cluster'>>

interface SecurityDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly log: Log
  /** Absent when the configuration is only checked. */
  readonly tokens?: TokenVerifier
}

interface AccessFile {
  readonly policy: Policy
  readonly digest: string
  readonly warnings: readonly string[]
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
}

export class NodeSecurity {
  /** Always yields the current certificates. */
  readonly tls: TlsOptions | undefined
  readonly access: AccessControl
  chains: readonly ChainInUse[]
  readonly #config: SecurityConfig
  readonly #deps: SecurityDeps
  #accessFile: AccessFile | null
  #reloadFailures: readonly LoadFailure[] = []
  #stopExpiryWatches: (() => void)[] | undefined

  /** @throws KvError BadConfig */
  static async load({ tls, rpc, auth, cluster }: NodeConfig, deps: SecurityDeps): Promise<NodeSecurity> {
    const config = { tls, rpc, cluster, auth: auth ?? { file: null, nodeToken: null } }
    const certificates = config.tls ? await readTls(config.tls) : undefined
    const accessFile = config.auth.file === null ? null : await readPolicy(config.auth.file)
    requireNodeRole(config, certificates, accessFile?.policy)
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
    const ofIssuers = (this.#deps.tokens?.failures() ?? []).map(({ name, reason, hasKeys }) => ({
      what: `the keys of the issuer ${name}`,
      reason,
      isHarmless: hasKeys,
    }))
    return [...this.#reloadFailures, ...ofIssuers]
  }

  /** Faults that do not prevent a start. */
  async warnings(): Promise<string[]> {
    const { tls, auth, rpc, cluster } = this.#config
    const exposed = async (setting: string, path: string | null | undefined, bits: number, verb: string) => {
      const mode = path ? ((await stat(path).catch(() => null))?.mode ?? 0) : 0
      return (mode & bits) !== 0 && `${setting}: all users can ${verb} ${path}; run chmod 600 on it`
    }
    const isGossipOpen = tls && cluster.secret === null && !isLoopback(parseAddress(rpc.bind).host)
    return [
      this.#problemOf(this.tls),
      isGossipOpen &&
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
    const { timers, log } = this.#deps
    const paths = [...Object.values({ ...tls }), auth.file].filter((path) => typeof path === 'string')
    if (paths.length === 0) return () => {}
    this.#watchExpiry()
    const failed = (what: string) => (thrown: unknown) => {
      const { message, hint } = toKvError(thrown)
      log.error(`cannot reload ${what}; keeping the previous version`, { error: message, hint })
      return { what, reason: message }
    }
    // Independently, so that a faulty certificate does not hold up a revocation.
    const stopPolling = watchFiles(paths, timers, async () => {
      const failures = [
        await this.#reloadPolicy(onPolicyChanged).catch(failed('the access file')),
        await this.#reloadCertificates().catch(failed('the certificates')),
      ]
      this.#reloadFailures = failures.filter((failure) => failure !== undefined)
      onReloaded()
    })
    return () => {
      stopPolling()
      this.#stopExpiryWatches?.forEach((stop) => stop())
      this.#stopExpiryWatches = undefined
    }
  }

  async #reloadPolicy(onChanged: () => void): Promise<void> {
    const { file } = this.#config.auth
    if (file === null) return
    const loaded = await readPolicy(file)
    if (loaded.digest === this.#accessFile?.digest) return
    for (const warning of loaded.warnings) this.#deps.log.warn('configuration warning', { warning })
    requireNodeRole(this.#config, this.tls, loaded.policy)
    this.#accessFile = loaded
    this.access.setPolicy(loaded.policy)
    onChanged()
    this.#deps.log.info('reloaded the access file', { file })
  }

  async #reloadCertificates(): Promise<void> {
    if (this.#config.tls === null || this.tls === undefined) return
    const certificates = await readTls(this.#config.tls)
    if (isDeepStrictEqual(certificates, this.tls)) return
    // A certificate issued just now by a host with a faster clock becomes valid by itself.
    const problem = this.#problemOf(certificates, CLOCK_SKEW_MS)
    if (problem && !this.#problemOf(this.tls)) throw new KvError('BadConfig', problem, { hint: 'see docs/security.md' })
    requireNodeRole(this.#config, certificates, this.#accessFile?.policy)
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

async function readPolicy(file: string): Promise<AccessFile> {
  const yaml = await readFile(file, 'utf8').catch((cause: unknown) => {
    throw new KvError('BadConfig', `cannot read auth.file "${file}"`, { hint: 'name a readable YAML file', cause })
  })
  const policy = parsePolicy(yaml, file)
  await checkKeyFiles(policy.identities?.issuers ?? [], dirname(file))
  return { policy, digest: policyDigest(yaml, file), warnings: yamlWarnings(yaml, file) }
}

/** Every node has the same file, so one that omits this node would cut it off from the cluster. */
function requireNodeRole({ auth }: SecurityConfig, tls: TlsOptions | undefined, policy: Policy | undefined): void {
  const [leaf] = tls ? parseCertificates(tls.clientCert ?? tls.cert) : []
  if (!policy || !leaf || auth.nodeToken !== null) return
  const names = namesOf(leaf)
  const found = certificateUser(policy, names)
  if (typeof found !== 'string' && found.owner.has('node')) return
  const name = names.commonName || describeCertificate(leaf)
  const reason = typeof found === 'string' ? found : `"${found.name}" belongs to the user ${found.owner.name}`
  throw new KvError('BadConfig', `${auth.file} does not grant the role node to this node's certificate "${name}"`, {
    hint: `${reason}; list a name of every node certificate under a user with the role node`,
  })
}
