/**
 * Converts between KvError and gRPC status. The status number is ambiguous (UNAVAILABLE is both TryLater and
 * Unreachable), so the trailers `base-kv-code`, `base-kv-hint` and `base-kv-reason` carry the rest. A status without them
 * does not come from base-kv but, say, from a proxy, and proves nothing about whether the request was applied.
 */
import { errorCodes, KvError, type KvErrorCode, receivedReason } from '@base-kv/base'
import grpc from '@grpc/grpc-js'

const codeTrailer = 'base-kv-code'
const hintTrailer = 'base-kv-hint'
const reasonTrailer = 'base-kv-reason'

type Headers = Readonly<Record<string, string | string[] | number | undefined>>

/** Longer texts are truncated to stay readable and within the header size limit. */
const TEXT_CHARS_MAX = 1024

/** The trailers of a failed call. */
export function statusTrailers(error: KvError): Record<string, string> {
  return {
    'grpc-status': String(errorCodes[error.code].grpc),
    'grpc-message': encodeText(error.message),
    [codeTrailer]: error.code,
    [hintTrailer]: encodeText(error.hint),
    ...(error.reason && { [reasonTrailer]: encodeText(error.reason) }),
  }
}

/** @returns undefined for success */
export function kvErrorFromStatus(trailers: Headers): KvError | undefined {
  const status = Number(trailers['grpc-status'])
  if (status === 0) return undefined
  const message = decodeText(text(trailers['grpc-message']) ?? '') || `gRPC status ${status}`
  const hint = text(trailers[hintTrailer])
  const code = text(trailers[codeTrailer])
  return new KvError(isCode(code) ? code : foreignCode(status), message, {
    ...(hint !== undefined && { hint: decodeText(hint) }),
    reason: receivedReason(text(trailers[reasonTrailer])),
  })
}

export function toGrpcStatus(error: KvError): grpc.StatusObject {
  const metadata = new grpc.Metadata()
  metadata.set(codeTrailer, error.code)
  metadata.set(hintTrailer, encodeText(error.hint))
  if (error.reason) metadata.set(reasonTrailer, encodeText(error.reason))
  // grpc-js throws on a lone surrogate.
  return { code: errorCodes[error.code].grpc, details: truncate(error.message).toWellFormed(), metadata }
}

export function fromGrpcStatus({ code, details, metadata }: grpc.StatusObject): KvError | undefined {
  return kvErrorFromStatus({ ...metadata.toHttp2Headers(), 'grpc-status': code, 'grpc-message': encodeText(details) })
}

const truncate = (value: string): string =>
  value.length > TEXT_CHARS_MAX ? `${value.slice(0, TEXT_CHARS_MAX)}…` : value

function isCode(code: string | undefined): code is KvErrorCode {
  return code !== undefined && Object.hasOwn(errorCodes, code)
}

function foreignCode(status: number): KvErrorCode {
  switch (status) {
    case 1:
      return 'Cancelled'
    case 3:
      return 'BadRequest'
    case 4:
      return 'DeadlineExceeded'
    case 5:
      return 'NotFound'
    case 12:
      return 'Unimplemented'
    case 7:
      return 'PermissionDenied'
    case 16:
      return 'Unauthenticated'
    case 2:
    case 8:
    case 10:
    case 14:
      return 'OutcomeUnknown'
    default:
      return 'InternalError'
  }
}

/**
 * gRPC's percent-encoding: printable ASCII except `%` is unchanged. A header with a leading or trailing space would be
 * dropped.
 */
function encodeText(value: string): string {
  const cut = truncate(value)
  if (/^(?! )[\x20-\x24\x26-\x7e]*(?<! )$/.test(cut)) return cut
  return Array.from(Buffer.from(cut), (byte) =>
    byte > 0x20 && byte <= 0x7e && byte !== 0x25
      ? String.fromCharCode(byte)
      : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`,
  ).join('')
}

function decodeText(value: string): string {
  if (!value.includes('%')) return value
  const bytes = value.replace(/%([0-9a-fA-F]{2})|[^\x00-\x7f]/g, (_, hex?: string) =>
    hex === undefined ? '?' : String.fromCharCode(Number.parseInt(hex, 16)),
  )
  return Buffer.from(bytes, 'latin1').toString('utf8')
}

function text(value: string | string[] | number | undefined): string | undefined {
  const first = Array.isArray(value) ? value[0] : value
  return first === undefined ? undefined : String(first)
}
