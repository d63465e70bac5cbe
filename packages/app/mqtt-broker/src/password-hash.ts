/** scrypt hashes in the PHC string format. They are computed on the thread pool. */
import { randomBytes, scrypt, timingSafeEqual } from 'node:crypto'

/** The binary logarithm of scrypt's N. With r = 8, a hash takes 32 MiB. */
const COST = 15
const SALT_BYTES = 16
const KEY_BYTES = 32
/** Costs from 10 to 17, so that no file makes a login take more than 128 MiB. */
const FORMAT = /^\$scrypt\$ln=(1[0-7]),r=8,p=1\$([A-Za-z\d+/]{22})\$([A-Za-z\d+/]{43})$/

const base64 = (bytes: Buffer): string => bytes.toString('base64').replaceAll('=', '')
const format = (cost: number, salt: Buffer, key: Buffer): string =>
  `$scrypt$ln=${cost},r=8,p=1$${base64(salt)}$${base64(key)}`

/** Matches no password, and takes as long to check as a real hash. */
export const DECOY_HASH = format(COST, Buffer.alloc(SALT_BYTES), Buffer.alloc(KEY_BYTES))

export const isPasswordHash = (text: string): boolean => FORMAT.test(text)

export async function hashPassword(password: string | Uint8Array, cost = COST): Promise<string> {
  const salt = randomBytes(SALT_BYTES)
  return format(cost, salt, await derive(password, salt, cost))
}

/** @param hash must satisfy `isPasswordHash` */
export async function verifyPassword(password: Uint8Array, hash: string): Promise<boolean> {
  const [, cost, salt = '', key = ''] = FORMAT.exec(hash) ?? []
  const derived = await derive(password, Buffer.from(salt, 'base64'), Number(cost))
  return timingSafeEqual(derived, Buffer.from(key, 'base64'))
}

function derive(password: string | Uint8Array, salt: Buffer, cost: number): Promise<Buffer> {
  const options = { N: 2 ** cost, r: 8, p: 1, maxmem: 2 ** (cost + 11) }
  return new Promise((resolve, reject) => {
    scrypt(password, salt, KEY_BYTES, options, (error, key) => (error ? reject(error) : resolve(key)))
  })
}
