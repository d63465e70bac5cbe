/**
 * Encrypts gossip with AES-256-GCM, using keys derived from the cluster secrets. The first secret encrypts, and all
 * decrypt. Rotation takes three rolling restarts: "old,new", then "new,old", then "new".
 *
 * Layout: a marker byte that never starts a plaintext packet, a 12-byte nonce, the ciphertext and a 16-byte tag.
 */
import { createCipheriv, createDecipheriv, createSecretKey, hkdfSync, type KeyObject, randomBytes } from 'node:crypto'

const MARK = 0xa7
const NONCE = 12
/** Nonces are generated in batches, because a call to the RNG costs as much as encrypting a packet. */
const NONCES = 64
const TAG = 16
/** Encryption overhead per packet. */
const OVERHEAD_BYTES = 1 + NONCE + TAG

export class Cipher {
  // The first key encrypts. With no keys, packets are plaintext.
  readonly #keys: readonly KeyObject[]
  #nonces = Buffer.alloc(0)

  /** @param secret comma-separated secrets; null or empty disables encryption */
  constructor(secret: string | null) {
    this.#keys = (secret ?? '')
      .split(',')
      .filter((one) => one.trim() !== '')
      .map((one) => createSecretKey(Buffer.from(hkdfSync('sha256', one, 'base-kv', 'gossip v1', 32))))
  }

  encrypt(bytes: Uint8Array): Uint8Array {
    const [key] = this.#keys
    if (!key) return bytes
    const nonce = this.#nonce()
    const cipher = createCipheriv('aes-256-gcm', key, nonce)
    const encrypted = Buffer.allocUnsafe(bytes.length + OVERHEAD_BYTES)
    encrypted[0] = MARK
    encrypted.set(nonce, 1)
    encrypted.set(cipher.update(bytes), 1 + NONCE)
    // GCM buffers no data, but `final` computes the tag.
    cipher.final()
    encrypted.set(cipher.getAuthTag(), encrypted.length - TAG)
    return encrypted
  }

  /** Returns an unused random nonce. */
  #nonce(): Buffer {
    if (this.#nonces.length === 0) this.#nonces = randomBytes(NONCES * NONCE)
    const nonce = this.#nonces.subarray(0, NONCE)
    this.#nonces = this.#nonces.subarray(NONCE)
    return nonce
  }

  /** Decrypts a packet. Returns undefined if no key matches, or if only one side uses encryption. */
  decrypt(bytes: Uint8Array): Uint8Array | undefined {
    const encrypted = bytes[0] === MARK
    if (this.#keys.length === 0) return encrypted ? undefined : bytes
    if (!encrypted || bytes.length < OVERHEAD_BYTES) return undefined
    const nonce = bytes.subarray(1, 1 + NONCE)
    const tag = bytes.subarray(bytes.length - TAG)
    for (const key of this.#keys) {
      const decipher = createDecipheriv('aes-256-gcm', key, nonce, { authTagLength: TAG })
      decipher.setAuthTag(tag)
      try {
        const plaintext = decipher.update(bytes.subarray(1 + NONCE, bytes.length - TAG))
        decipher.final()
        return plaintext
      } catch {
        // Wrong key or modified packet; try the next key.
      }
    }
    return undefined
  }
}
