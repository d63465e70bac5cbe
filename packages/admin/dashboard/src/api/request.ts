import { stored } from '../storage.ts'

/** Longer than the node's own deadline for a range change. */
const ACTION_TIMEOUT_MS = 70_000

/** Kept for this tab only. */
export const token = stored('sessionStorage', 'token')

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

/** @throws ApiError */
export async function request<T>(
  method: 'GET' | 'POST' | 'PUT',
  path: string,
  { body, timeoutMs = ACTION_TIMEOUT_MS }: { body?: object; timeoutMs?: number } = {},
): Promise<T> {
  try {
    const response = await fetch(`../${path}`, {
      method,
      cache: 'no-store',
      headers: token.get() ? { authorization: `Bearer ${token.get()}` } : {},
      signal: AbortSignal.timeout(timeoutMs),
      ...(body && { body: JSON.stringify(body) }),
    })
    if (response.ok) return (await response.json()) as T
    throw new ApiError(response.status, (await response.json().catch(() => ({}))) as Problem)
  } catch (error) {
    if (error instanceof ApiError) throw error
    const hint = method === 'PUT' ? 'the change may have been applied; check before retrying' : ''
    throw new ApiError(0, { detail: 'the node did not respond', hint })
  }
}
