import { stored } from '../storage.ts'

/** Longer than the node's own deadline for a range change. */
const ACTION_TIMEOUT_MS = 70_000

export const READ_TIMEOUT_MS = 10_000

/** Kept for this tab only. */
export const token = stored('sessionStorage', 'token')

const authorization = (): Record<string, string> => (token.get() ? { authorization: `Bearer ${token.get()}` } : {})

interface Problem {
  readonly detail?: string
  readonly hint?: string
  readonly errors?: readonly { readonly field: string; readonly detail: string }[]
}

export class ApiError extends Error {
  /** 0 if there was no response. */
  readonly status: number
  readonly hint: string
  readonly fields: ReadonlyMap<string, string>

  constructor(status: number, { detail, hint = '', errors = [] }: Problem) {
    super(detail ?? `HTTP status ${status}`)
    this.status = status
    this.hint = hint
    this.fields = new Map(errors.map((error) => [error.field, error.detail]))
  }
}

export const storePath = (service: string, path: string, query: Record<string, string> = {}): string =>
  `store/${path}?${new URLSearchParams({ store_name: service, ...query })}`

interface RequestOptions {
  /** Bytes are sent as they are, and anything else as JSON. */
  readonly body?: object
  readonly headers?: Record<string, string>
  readonly timeoutMs?: number
}

/** @throws ApiError */
export async function request<T>(
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  path: string,
  { body, headers, timeoutMs = ACTION_TIMEOUT_MS }: RequestOptions = {},
): Promise<T> {
  try {
    const response = await fetch(`../${path}`, {
      method,
      cache: 'no-store',
      headers: { ...authorization(), ...headers },
      signal: AbortSignal.timeout(timeoutMs),
      ...(body && { body: body instanceof Uint8Array ? (body as Uint8Array<ArrayBuffer>) : JSON.stringify(body) }),
    })
    if (response.ok) return (response.status === 204 ? undefined : await response.json()) as T
    throw new ApiError(response.status, (await response.json().catch(() => ({}))) as Problem)
  } catch (error) {
    if (error instanceof ApiError) throw error
    const hint =
      method === 'PUT' || method === 'DELETE'
        ? 'the outcome is unknown; check whether the change was applied before you retry'
        : ''
    throw new ApiError(0, { detail: 'the node did not respond', hint })
  }
}
