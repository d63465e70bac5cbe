import { useEffect, useState } from 'preact/hooks'
import { type ApiError, READ_TIMEOUT_MS, request } from './request.ts'

const RETRY_MS = 1_000
const DENIED_RETRY_MS = 30_000
/** A slow answer stretches the pause, up to this multiple of the interval, to spare a busy node. */
const SLOWDOWN_MAX = 3
const PAUSE_PER_ANSWER_TIME = 4

export interface Polled<T> {
  /** The last successful answer, even after an error. */
  readonly data?: T | undefined
  readonly error?: ApiError
  /** Set with `error`: when `data` was last confirmed. */
  readonly staleSinceMs?: number
}

interface PollOptions<T> {
  /** Replaces the plain request. It must depend only on the path. */
  read?(previous: T | undefined): Promise<T>
  /** Polls at once whenever this changes. */
  readonly refreshOn?: string
  /** Polls on each of its `change` events, after the read in flight. */
  readonly changes?: EventTarget
}

/** Repeats a GET while the tab is visible. */
export function usePoll<T>(
  path: string,
  intervalMs: number,
  { read = () => request('GET', path, { timeoutMs: READ_TIMEOUT_MS }), refreshOn, changes }: PollOptions<T> = {},
): Polled<T> {
  const [state, setState] = useState<Polled<T> & { path: string }>({ path })
  useEffect(() => {
    let data = state.path === path ? state.data : undefined
    let confirmedMs = 0
    let timer: ReturnType<typeof setTimeout> | undefined
    let isStopped = false
    let isReading = false
    let isOutdated = false
    const poll = async () => {
      if (isReading || document.hidden) return
      clearTimeout(timer)
      isReading = true
      isOutdated = false
      const startedMs = performance.now()
      let error: ApiError | undefined
      try {
        data = await read(data)
        confirmedMs = Date.now()
      } catch (thrown) {
        error = thrown as ApiError
      }
      isReading = false
      if (isStopped) return
      if (error) setState({ path, data, error, staleSinceMs: confirmedMs })
      else setState((old) => (old.path === path && old.data === data && !old.error ? old : { path, data }))
      const pauseMs = Math.min(
        intervalMs * SLOWDOWN_MAX,
        Math.max(intervalMs, PAUSE_PER_ANSWER_TIME * (performance.now() - startedMs)),
      )
      timer = setTimeout(
        poll,
        !error ? (isOutdated ? 0 : pauseMs) : [401, 403].includes(error.status) ? DENIED_RETRY_MS : RETRY_MS,
      )
    }
    const onChange = () => {
      isOutdated = true
      void poll()
    }
    void poll()
    changes?.addEventListener('change', onChange)
    document.addEventListener('visibilitychange', poll)
    return () => {
      isStopped = true
      clearTimeout(timer)
      changes?.removeEventListener('change', onChange)
      document.removeEventListener('visibilitychange', poll)
    }
  }, [path, intervalMs, refreshOn, changes])
  return state.path === path ? state : {}
}

/** Tracks a request that the user starts. */
export function useAction() {
  const [state, setState] = useState<{ isBusy?: boolean; error?: ApiError }>({})
  return {
    isBusy: state.isBusy ?? false,
    error: state.error,
    clearError: () => setState(({ isBusy = false }) => ({ isBusy })),
    run(action: () => Promise<unknown>): void {
      if (state.isBusy) return
      setState({ isBusy: true })
      action().then(
        () => setState({}),
        (error: ApiError) => setState({ error }),
      )
    },
  }
}
