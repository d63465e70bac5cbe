import { useEffect, useRef, useState } from 'preact/hooks'
import { usePoll } from '../api/hooks.ts'
import { isFolder, type KeyPage, keyPath, readPage } from '../api/key-requests.ts'

/** Measuring reads thousands of keys, so it is much rarer than listing. */
const POLL_MS = 60_000
/** The pause after which a change of the listing causes a measurement. */
const PAUSE_MS = 10_000
/** A prefix is measured only once the user has stopped typing it. */
const DEBOUNCE_MS = 300

interface Measured extends KeyPage {
  readonly atMs: number
}

const versionOf = ({ rows }: KeyPage): string =>
  JSON.stringify(rows.map((row) => (isFolder(row) ? row.prefix : [row.key, row.revision])))

/** Measures the rows of a page, apart from the listing so that it never delays one. */
export function useSizes(prefix: string, start: string, listed: KeyPage | undefined) {
  const [changes] = useState(() => new EventTarget())
  const path = keyPath('sizes', { prefix, start })
  const shownPath = useRef(path)
  shownPath.current = path
  const { data: measured } = usePoll<Measured | null>(path, POLL_MS, {
    async read() {
      await new Promise((resolve) => setTimeout(resolve, DEBOUNCE_MS))
      if (shownPath.current !== path) return null
      // The listing reports errors. After one here, usePoll would repeat the costly request every second.
      const page = await readPage(prefix, start, { sizes: '1' }).catch(() => null)
      return page && { ...page, atMs: Date.now() }
    },
    changes,
  })
  const [requestedMs, setRequestedMs] = useState(Date.now)
  const measure = () => {
    setRequestedMs(Date.now())
    changes.dispatchEvent(new Event('change'))
  }
  useEffect(() => {
    if (!listed || measured === undefined || Date.now() - requestedMs < PAUSE_MS) return
    if (!measured || versionOf(listed) !== versionOf(measured)) measure()
  }, [listed])
  return { measured, measure }
}
