/** `base-kv cert` and `base-kv token`. */
import { randomBytes, X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { isIP, isIPv6 } from 'node:net'
import { join } from 'node:path'
import { hashToken } from '@base-kv/access'
import { KvError } from '@base-kv/base'
import { whole } from '../command.ts'
import { parseFormat, print } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'
import { DAY_MS, issueCertificate, type KeyPair } from '../security/issue-certificate.ts'
import { writeAtomically } from '../security/write-atomically.ts'

const NAME = /^\w[\w.@-]{0,63}$/
const HOST_NAME = /^(?=.{1,253}$)(?:\*\.)?[\w-]+(?:\.[\w-]+)*$/
/** The admin API listens on loopback by default. */
const LOOPBACK_HOSTS = ['localhost', '127.0.0.1', '::1']
const DAYS_MAX = 36_500

interface CertFlags {
  readonly dir: string
  readonly days: string
  readonly host?: readonly string[]
  readonly force?: boolean
  readonly output?: string
}

export async function createCa(flags: CertFlags): Promise<void> {
  refuseExisting(Object.values(pathsOf('ca', flags)), 'a CA is never overwritten; choose another --dir')
  // A distinct name lets an old and a new CA share one tls.ca file.
  await create('ca', { name: `base-kv CA ${randomBytes(4).toString('hex')}` }, flags)
}

/** A node certificate if `flags.host` is set, otherwise a client certificate. */
export async function createLeaf(name: string, flags: CertFlags): Promise<void> {
  if (!NAME.test(name) || name.toLowerCase() === 'ca') {
    throw new KvError('BadRequest', `"${name}" is not a valid certificate name`, {
      hint: 'use up to 64 letters, digits and . _ @ -, other than "ca"',
    })
  }
  const given = flags.host?.flatMap((list) => list.split(',')).map((host) => withoutBrackets(host.trim()))
  const invalid = given?.find((host) => isIP(host) === 0 && !HOST_NAME.test(host))
  if (invalid !== undefined) {
    throw new KvError('BadRequest', `"${invalid}" is not a host name or IP address`, { hint: 'leave out the port' })
  }
  if (!flags.force) refuseExisting(Object.values(pathsOf(name, flags)), 'add --force to renew it')
  const read = (path: string) =>
    readFile(path, 'utf8').catch((cause: unknown) => {
      throw new KvError('BadConfig', `cannot read ${path}`, {
        hint: 'run `base-kv cert ca` first, or set --dir',
        cause,
      })
    })
  const ca = pathsOf('ca', flags)
  const hosts = given ? [...new Set([...given, ...LOOPBACK_HOSTS])] : []
  await create(name, { name, hosts }, flags, { cert: await read(ca.cert), key: await read(ca.key) })
}

/** Writes the token to a file and prints only its hash, which keeps the token out of terminals and logs. */
export async function createToken(file: string): Promise<void> {
  refuseExisting([file], 'choose another file')
  const token = `bkv_${randomBytes(32).toString('base64url')}`
  await writeAtomically(file, `${token}\n`, 0o600)
  process.stdout.write(`${hashToken(token)}\n`)
}

async function create(file: string, subject: { name: string; hosts?: string[] }, flags: CertFlags, issuer?: KeyPair) {
  const format = parseFormat(flags.output)
  const days = whole(flags.days, '--days', 1, DAYS_MAX)
  const nowMs = Date.now()
  const { cert, key } = await issueCertificate({ ...subject, days, nowMs }, issuer)
  const paths = pathsOf(file, flags)
  await writeAtomically(paths.key, key, 0o600)
  await writeAtomically(paths.cert, cert, 0o644)
  const expires = new Date(new X509Certificate(cert).validTo).toISOString()
  if (Math.round((Date.parse(expires) - nowMs) / DAY_MS) < days)
    printWarning(`the certificate is valid for less than ${days} days, because its CA expires at ${expires}`)
  await print(format, {
    json: { ...subject, ...paths, expires },
    table: () => `wrote ${paths.cert} and ${paths.key}, valid until ${expires}\n`,
    raw: () => `${paths.cert}\n${paths.key}\n`,
  })
}

/** Addresses in the configuration have brackets around an IPv6 host. */
const withoutBrackets = (host: string): string =>
  /^\[.*\]$/.test(host) && isIPv6(host.slice(1, -1)) ? host.slice(1, -1) : host

const pathsOf = (name: string, { dir }: CertFlags) => ({
  cert: join(dir, `${name}.crt`),
  key: join(dir, `${name}.key`),
})

function refuseExisting(paths: readonly string[], hint: string): void {
  const existing = paths.find((path) => existsSync(path))
  if (existing !== undefined) throw new KvError('BadRequest', `${existing} already exists`, { hint })
}
