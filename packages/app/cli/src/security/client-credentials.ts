/** The CLI's credentials, from flags or else from the environment. */
import { readFile } from 'node:fs/promises'
import { KvError } from '@base-kv/base/internal'
import type { ClientOptions } from '@base-kv/client/internal'

export interface CredentialFlags {
  readonly tlsCa?: string
  readonly tlsCert?: string
  readonly tlsKey?: string
  readonly tokenFile?: string
}

export async function clientCredentials(flags: CredentialFlags): Promise<Pick<ClientOptions, 'tls' | 'token'>> {
  const { env } = process
  const ca = flags.tlsCa ?? env.BASE_KV_TLS_CA
  const cert = flags.tlsCert ?? env.BASE_KV_TLS_CERT
  const key = flags.tlsKey ?? env.BASE_KV_TLS_KEY
  const tokenFile = flags.tokenFile ?? (env.BASE_KV_TOKEN ? undefined : env.BASE_KV_TOKEN_FILE || undefined)
  const token = tokenFile === undefined ? env.BASE_KV_TOKEN?.trim() : await readToken(tokenFile)
  const isComplete = cert || key ? ca && cert && key : !ca || token
  if (!isComplete) {
    throw new KvError('BadRequest', 'TLS requires three files, or a CA and a token', {
      hint: 'give --tls-ca, --tls-cert and --tls-key, or --tls-ca and --token-file',
    })
  }
  const tls = ca && (await (await import('@base-kv/rpc/internal')).readTls(cert && key ? { ca, cert, key } : { ca }))
  return { ...(tls ? { tls } : {}), ...(token ? { token } : {}) }
}

async function readToken(file: string): Promise<string> {
  const token = (await readFile(file, 'utf8').catch(() => '')).trim()
  if (token !== '') return token
  throw new KvError('BadConfig', `cannot read a token from "${file}"`, {
    hint: 'name a file from `base-kv token create`',
  })
}
