import { useEffect, useState } from 'preact/hooks'
import { EventParser, type StreamEvent } from './event-stream.ts'
import { keyPath } from './key-requests.ts'
import { authorization } from './request.ts'

/** Changes within this time cause one read. */
const BATCH_MS = 300
const RETRY_MS = 1_000
const REFUSED_RETRY_MS = 30_000
/** The minimum. A watch is never resumed: the keys are read again whenever one starts. */
const KEEP_MS = 10_000

/**
 * Dispatches `change` on `changes` when the watched keys may have changed. It uses fetch, because EventSource cannot send a token.
 *
 * @param span parameters of `GET /watch`; null to watch nothing
 * @returns whether changes are being delivered
 */
export function useWatch(span: Record<string, string> | null, changes: EventTarget): boolean {
  const path = span && keyPath('watch', { ...span, keep: `${KEEP_MS}ms` })
  const [isLive, setIsLive] = useState(false)
  const isVisible = useIsVisible()
  useEffect(() => {
    // A browser has only six connections to a host, for all its tabs.
    if (path === null || !isVisible) return undefined
    const stop = new AbortController()
    let batch: ReturnType<typeof setTimeout> | undefined
    let retry: ReturnType<typeof setTimeout> | undefined
    const notify = () => {
      batch ??= setTimeout(() => {
        batch = undefined
        changes.dispatchEvent(new Event('change'))
      }, BATCH_MS)
    }
    const onEvent = ({ name, data }: StreamEvent) => {
      if (name === 'ready') setIsLive(true)
      if (name === 'status') setIsLive((JSON.parse(data) as { connected: boolean }).connected)
      notify()
    }
    const connect = async () => {
      const status = await stream(path, stop.signal, onEvent).catch(() => 0)
      if (stop.signal.aborted) return
      setIsLive(false)
      retry = setTimeout(connect, [400, 401, 403, 501].includes(status) ? REFUSED_RETRY_MS : RETRY_MS)
    }
    void connect()
    return () => {
      stop.abort()
      clearTimeout(batch)
      clearTimeout(retry)
      setIsLive(false)
    }
  }, [path, changes, isVisible])
  return isLive
}

/** @returns the HTTP status, once the response has ended */
async function stream(path: string, signal: AbortSignal, onEvent: (event: StreamEvent) => void): Promise<number> {
  const { status, body } = await fetch(`../${path}`, { cache: 'no-store', headers: authorization(), signal })
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader()
  const parser = new EventParser()
  for (let chunk = await reader?.read(); chunk && !chunk.done; chunk = await reader?.read()) {
    for (const event of parser.push(chunk.value)) onEvent(event)
  }
  return status
}

function useIsVisible(): boolean {
  const [isVisible, setIsVisible] = useState(!document.hidden)
  useEffect(() => {
    const update = () => setIsVisible(!document.hidden)
    document.addEventListener('visibilitychange', update)
    return () => document.removeEventListener('visibilitychange', update)
  }, [])
  return isVisible
}
