/** One request to a node's admin API, with its response. */
export interface AdminAnswer<Json> {
  readonly status: number
  readonly headers: Headers
  readonly text: string
  /** Null if the body is not JSON. */
  readonly json: Json
}

export interface AdminRequest {
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | Uint8Array<ArrayBuffer>
}

/** @param address `host:port` */
export async function adminCall<Json = unknown>(
  address: string,
  path: string,
  request: AdminRequest = {},
): Promise<AdminAnswer<Json>> {
  const answer = await fetch(`http://${address}${path}`, { signal: AbortSignal.timeout(60_000), ...request })
  const text = await answer.text()
  return { status: answer.status, headers: answer.headers, text, json: parse(text) as Json }
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return null
  }
}
