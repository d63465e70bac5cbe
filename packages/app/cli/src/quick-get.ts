/**
 * A shortcut for the plain `base-kv get KEY`, which scripts run in loops. Loading commander, grpc-js and the generated
 * messages costs several times as much as starting Node, so this makes one unary call with node:http2 alone. It handles
 * only success: a read can be repeated, so in every other case the full program runs, with its retries and errors.
 */
import { connect } from 'node:http2'
import { DEFAULT_ENDPOINTS } from './default-endpoints.ts'
import { escapeOutput } from './output/escape.ts'

/** The most that a stalled first endpoint delays the full program. */
const WAIT_MS = 500
/** The variables that change what `get` sends or prints. */
const OTHER_SETTINGS = /^BASE_KV_(?:OUTPUT|TLS_|TOKEN)/
const PLAIN_ENDPOINTS = /^[\w.-]+:\d+(?:,[\w.-]+:\d+)*$/
/** A gRPC message starts with a compression flag and a 32-bit length. */
const FRAME_HEADER_BYTES = 5
/** Field 1, length-delimited: `GetRequest.key` and `GetReply.value`. */
const FIELD_1 = 0x0a

export interface PlainGet {
  readonly endpoint: string
  readonly key: string
}

/** Prints the value and exits, or returns without any output. */
export async function tryQuickGet(args: readonly string[]): Promise<void> {
  const request = plainGet(args, process.env)
  const value = request && (await readValue(request, WAIT_MS).catch(() => null))
  if (!value) return
  const line = Buffer.concat([value, Buffer.from('\n')])
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') process.exit(0)
    throw error
  })
  await new Promise<never>(() => {
    process.stdout.write(process.stdout.isTTY ? escapeOutput(line.toString()) : line, (error) => {
      if (!error) process.exit(0)
    })
  })
}

/** Null unless the command is `get KEY` with a text key, no setting but the endpoints, and no credentials. */
export function plainGet(args: readonly string[], env: NodeJS.ProcessEnv): PlainGet | null {
  const at = args.indexOf('--endpoints')
  const endpoints = (at < 0 ? env.BASE_KV_ENDPOINTS || DEFAULT_ENDPOINTS : args[at + 1]) ?? ''
  const [command, key, ...others] = at < 0 ? args : args.toSpliced(at, 2)
  if (command !== 'get' || !key || others.length > 0 || /^(?:-|hex:|base64:)/.test(key)) return null
  if (!PLAIN_ENDPOINTS.test(endpoints) || Object.keys(env).some((name) => OTHER_SETTINGS.test(name))) return null
  return { endpoint: endpoints.replace(/,.*/, ''), key }
}

/** A linearizable read from kv.store. @returns null if the key is absent, or the node fails or takes over `waitMs` */
export async function readValue({ endpoint, key }: PlainGet, waitMs: number): Promise<Buffer | null> {
  const session = connect(`http://${endpoint}`)
  let timer: NodeJS.Timeout | undefined
  const reply = await new Promise<Buffer | null>((resolve) => {
    const chunks: Buffer[] = []
    let isOk = false
    timer = setTimeout(resolve, waitMs, null)
    session.on('error', () => resolve(null))
    session
      .request({
        ':method': 'POST',
        ':path': '/basekv.v1.KV/Get',
        'content-type': 'application/grpc',
        'grpc-timeout': `${waitMs}m`,
        te: 'trailers',
      })
      .on('data', (chunk: Buffer) => chunks.push(chunk))
      .on('trailers', (trailers: Record<string, unknown>) => (isOk = trailers['grpc-status'] === '0'))
      .on('error', () => resolve(null))
      .on('close', () => resolve(isOk ? Buffer.concat(chunks) : null))
      .end(encodeRequest(Buffer.from(key)))
  })
  clearTimeout(timer)
  session.destroy()
  return reply && decodeValue(reply)
}

function encodeRequest(key: Buffer): Buffer {
  const prefix = [FIELD_1]
  let rest = key.length
  for (; rest > 0x7f; rest >>>= 7) prefix.push((rest & 0x7f) | 0x80)
  const frame = Buffer.concat([Buffer.alloc(FRAME_HEADER_BYTES), Buffer.from([...prefix, rest]), key])
  frame.writeUInt32BE(frame.length - FRAME_HEADER_BYTES, 1)
  return frame
}

/** Null unless the message is exactly one uncompressed value. */
function decodeValue(frame: Buffer): Buffer | null {
  if (frame[0] !== 0 || frame[FRAME_HEADER_BYTES] !== FIELD_1) return null
  let at = FRAME_HEADER_BYTES + 1
  let length = 0
  for (let weight = 1, byte = 0x80; byte >= 0x80; weight *= 0x80) {
    byte = frame[at++] ?? 0
    length += (byte & 0x7f) * weight
  }
  return at + length === frame.length ? frame.subarray(at) : null
}
