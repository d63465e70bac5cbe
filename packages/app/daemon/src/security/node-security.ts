/** A node's certificates and access policy: loaded at start, and reloaded when their files change. */
import { readFile, stat } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import { AccessControl, parsePolicy, type Policy, yamlWarnings } from '@base-kv/access/internal'
import { type Clock, KvError, type Log, type Timers, toKvError } from '@base-kv/base/internal'
import { watchCertificate, watchFiles } from '@base-kv/config/internal'
import { certificateProblem, parseAddress, parseCertificates, readTls, type TlsOptions } from '@base-kv/rpc/internal'
import type { NodeConfig } from '../config/index.ts'

const CLOCK_SKEW_MS = 60_000

type SecurityConfig = Required<Pick<NodeConfig, 'tls' | 'auth' | 'rpc'>>

interface SecurityDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly log: Log
}

export class NodeSecurity {
  /** Always yields the current certificates. */
  readonly tls: TlsOptions | undefined
  readonly access: AccessControl
  readonly #config: SecurityConfig
  readonly #deps: SecurityDeps
  #certificates: TlsOptions | undefined
  #policy: Policy | null
  #policyWarnings: readonly string[] = []
  #stopExpiryWatch: (() => void) | undefined

  /** @throws KvError BadConfig */
  static async load({ tls, rpc, auth }: NodeConfig, deps: SecurityDeps): Promise<NodeSecurity> {
    const config = { tls, rpc, auth: auth ?? { file: null, nodeToken: null } }
    const certificates = config.tls ? await readTls(config.tls) : undefined
    const { file } = config.auth
    const { policy, warnings } = file === null ? { policy: null, warnings: [] } : await readPolicy(file)
    requireNodeRole(config, certificates, policy)
    const security = new NodeSecurity(config, certificates, policy, deps)
    security.#policyWarnings = warnings
    return security
  }

  private constructor(
    config: SecurityConfig,
    certificates: TlsOptions | undefined,
    policy: Policy | null,
    deps: SecurityDeps,
  ) {
    this.#config = config
    this.#deps = deps
    this.#certificates = certificates
    this.#policy = policy
    this.access = new AccessControl({ policy, nodeToken: config.auth.nodeToken }, deps)
    const current = () => this.#certificates as TlsOptions
    this.tls = certificates && {
      get ca() {
        return current().ca
      },
      get cert() {
        return current().cert
      },
      get key() {
        return current().key
      },
    }
  }

  /** Faults that do not prevent a start. */
  async warnings(): Promise<string[]> {
    const { tls, auth } = this.#config
    const problem = this.#problemOf(this.#certificates)
    const hasMode = async (path: string, bits: number) =>
      (((await stat(path).catch(() => null))?.mode ?? 0) & bits) !== 0
    return [
      problem && `tls.cert: the certificate ${problem}`,
      tls && (await hasMode(tls.key, 0o006)) && `tls.key: all users can access ${tls.key}; run chmod 600 on it`,
      auth.file &&
        (await hasMode(auth.file, 0o002)) &&
        `auth.file: all users can write ${auth.file}; run chmod 600 on it`,
      ...this.#policyWarnings,
    ].filter((warning) => typeof warning === 'string')
  }

  /** @returns stops watching */
  watch(onPolicyChanged: () => void): () => void {
    const { tls, auth } = this.#config
    const { timers, log } = this.#deps
    const paths = [...(tls ? [tls.ca, tls.cert, tls.key] : []), ...(auth.file === null ? [] : [auth.file])]
    if (paths.length === 0) return () => {}
    this.#watchExpiry()
    const failed = (what: string) => (thrown: unknown) => {
      const { message, hint } = toKvError(thrown)
      log.error(`cannot reload ${what}; keeping the previous version`, { error: message, hint })
    }
    // Independently, so that a faulty certificate does not hold up a revocation.
    const stopPolling = watchFiles(paths, timers, async () => {
      await this.#reloadPolicy(onPolicyChanged).catch(failed('the access file'))
      await this.#reloadCertificates().catch(failed('the certificates'))
    })
    return () => {
      stopPolling()
      this.#stopExpiryWatch?.()
      this.#stopExpiryWatch = undefined
    }
  }

  async #reloadPolicy(onChanged: () => void): Promise<void> {
    const { file } = this.#config.auth
    if (file === null) return
    const { policy, warnings } = await readPolicy(file)
    if (isDeepStrictEqual(policy, this.#policy)) return
    for (const warning of warnings) this.#deps.log.warn('configuration warning', { warning })
    requireNodeRole(this.#config, this.#certificates, policy)
    this.#policy = policy
    this.access.setPolicy(policy)
    onChanged()
    this.#deps.log.info('reloaded the access file', { file })
  }

  async #reloadCertificates(): Promise<void> {
    if (this.#config.tls === null) return
    const certificates = await readTls(this.#config.tls)
    if (isDeepStrictEqual(certificates, this.#certificates)) return
    // A certificate issued just now by a host with a faster clock becomes valid by itself.
    const problem = this.#problemOf(certificates, CLOCK_SKEW_MS)
    if (problem && !this.#problemOf(this.#certificates)) {
      throw new KvError('BadConfig', `tls.cert: the certificate ${problem}`, { hint: 'see docs/security.md' })
    }
    requireNodeRole(this.#config, certificates, this.#policy)
    this.#certificates = certificates
    this.#deps.log.info('reloaded the certificates', problem ? { problem } : {})
    if (this.#stopExpiryWatch) this.#watchExpiry()
  }

  #watchExpiry(): void {
    this.#stopExpiryWatch?.()
    this.#stopExpiryWatch = this.#certificates && watchCertificate(this.#certificates.cert, this.#deps)
  }

  #problemOf(tls: TlsOptions | undefined, aheadMs = 0): string | undefined {
    if (tls === undefined) return undefined
    const { host } = parseAddress(this.#config.rpc.advertise ?? this.#config.rpc.bind)
    const nowMs = this.#deps.clock.wallMs() + aheadMs
    return certificateProblem(tls.cert, { ca: tls.ca, usages: ['serverAuth', 'clientAuth'], host, nowMs })
  }
}

async function readPolicy(file: string): Promise<{ policy: Policy; warnings: string[] }> {
  const yaml = await readFile(file, 'utf8').catch((cause: unknown) => {
    throw new KvError('BadConfig', `cannot read auth.file "${file}"`, { hint: 'name a readable YAML file', cause })
  })
  return { policy: parsePolicy(yaml, file), warnings: yamlWarnings(yaml, file) }
}

/** Every node has the same file, so one that omits this node would cut it off from the cluster. */
function requireNodeRole({ auth }: SecurityConfig, tls: TlsOptions | undefined, policy: Policy | null): void {
  if (policy === null || tls === undefined || auth.nodeToken !== null) return
  const name = String(parseCertificates(tls.cert)[0]?.toLegacyObject().subject?.CN ?? '')
  if (policy.byCertificate.get(name)?.has('node')) return
  throw new KvError('BadConfig', `${auth.file} does not grant the role node to this node's certificate "${name}"`, {
    hint: 'list the common name of every node certificate under a user with the role node',
  })
}
