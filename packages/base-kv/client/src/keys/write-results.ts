/** What a put or a delete reports. Below feature level 6 their replies are empty. */
import { v1 } from '@base-kv/protocol'

export interface PutResult {
  /** The revision that the key has got. Reading it throws below feature level 6, unless the put had a TTL or lease. */
  readonly revision: number
}

export interface DeleteResult {
  /** Whether the key existed. Reading it throws below feature level 6. */
  readonly found: boolean
}

/** A guess would be a wrong result. The property is not enumerable, so the result can still be logged, copied and serialized. */
function unreported<Result>(name: keyof Result & string): Result {
  const get = (): never => {
    // Not a KvError, whose `applied` would deny or doubt the write.
    throw new Error(`the write was applied, but "${name}" needs feature level 6: run \`base-kv cluster upgrade\``)
  }
  return Object.freeze(Object.defineProperty({}, name, { get })) as Result
}

const UNREPORTED_PUT = unreported<PutResult>('revision')
const UNREPORTED_DELETE = unreported<DeleteResult>('found')

export const decodePut = (reply: Uint8Array): PutResult =>
  reply.length === 0 ? UNREPORTED_PUT : { revision: v1.PutReply.decode(reply).revision }

/** For a put that was sent as a transaction. */
export const decodeTxnPut = (reply: Uint8Array): PutResult => ({ revision: v1.TxnReply.decode(reply).revision })

export function decodeDelete(reply: Uint8Array): DeleteResult {
  const { found } = v1.DeleteReply.decode(reply)
  return found == null ? UNREPORTED_DELETE : { found }
}
