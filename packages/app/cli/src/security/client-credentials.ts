/** The CLI's credentials, from flags or else from the environment. */
import { readFile, stat } from 'node:fs/promises'
import { KvError } from '@base-kv/base'
import type { ClientOptions } from '@base-kv/client/internal'

export interface CredentialFlags {
  readonly tlsCa?: string
  readonly tlsCert?: string
  readonly tlsKey?: string
  readonly tlsPassphraseFile?: string
  readonly tokenFile?: string
}

export async function clientCredentials(flags: CredentialFlags): Promise<Pick<ClientOptions, 'tls' | 'token'>> {
  const { env } = process
  const ca = flags.tlsCa ?? env.BASE_KV_TLS_CA
  const cert = flags.tlsCert ?? env.BASE_KV_TLS_CERT
  const key = flags.tlsKey ?? env.BASE_KV_TLS_KEY
  const tokenFile = flags.tokenFile ?? (env.BASE_KV_TOKEN ? undefined : env.BASE_KV_TOKEN_FILE || undefined)
  const token = tokenFile === undefined ? await tokenOfEnvironment() : await followToken(tokenFile)
  const isComplete = cert || key ? ca && cert && key : !ca || token
  if (!isComplete) {
    throw new KvError('BadRequest', 'TLS requires three files, or a CA and a token', {
      hint: 'give --tls-ca, --tls-cert and --tls-key, or --tls-ca and --token-file',
    })
  }
  const passphraseFile = passphraseFileOf(flags)
  const files = cert && key ? { cert, key, passphraseFile } : {}
  const tls = ca && (await (await import('@base-kv/rpc')).readTls({ ca, ...files }))
  return { ...(tls ? { tls } : {}), ...(token ? { token } : {}) }
}

export const passphraseFileOf = (flags: CredentialFlags): string | undefined =>
  flags.tlsPassphraseFile ?? (process.env.BASE_KV_TLS_PASSPHRASE_FILE || undefined)

/** A JSON Web Token expires, so a command that runs for long follows its file. A pipe can be read only once. */
async function followToken(file: string): Promise<ClientOptions['token']> {
  const token = await readToken(file)
  return token.includes('.') && (await stat(file)).isFile() ? () => readToken(file) : token
}

async function tokenOfEnvironment(): Promise<string | undefined> {
  const text = process.env.BASE_KV_TOKEN?.trim()
  return text ? tokenOf(text, 'BASE_KV_TOKEN') : undefined
}

async function readToken(file: string): Promise<string> {
  const text = await readFile(file, 'utf8').catch((cause: NodeJS.ErrnoException) => {
    throw new KvError('BadConfig', `cannot read a token from "${file}" (${cause.code})`, {
      hint: 'name a file from `base-kv token create FILE`',
      cause,
    })
  })
  return tokenOf(text.trim(), `the token file "${file}"`)
}

/** A generated token needs no parser, whose package is slow to load. */
const tokenOf = async (text: string, source: string): Promise<string> =>
  /^[\w-]+$/.test(text) ? text : (await import('@base-kv/access')).parseToken(text, source)
