import { useMemo } from 'preact/hooks'
import { bytes } from '../format.ts'
import { revealControls } from '../keys.ts'
import { bytesOf, hexOf, textOf } from './value-text.ts'

/** More than this makes the page slow to lay out. */
const SHOWN_MAX = 64 * 1_024

/** @param notation as the API writes it */
export function Value({ notation }: { notation: string }) {
  const { shown, about } = useMemo(() => {
    const value = bytesOf(notation)
    const text = textOf(value)
    const isTruncated = (text ?? value).length > SHOWN_MAX
    return {
      shown:
        text === undefined
          ? hexOf(value.subarray(0, SHOWN_MAX)).replace(/..(?!$)/g, '$& ')
          : text.slice(0, SHOWN_MAX).replace(/[^\t\n]+/g, (line) => revealControls(line.replace(/\r$/, ''))),
      about: `${bytes(value.length)}${text === undefined ? ', binary, in hex' : ''}${isTruncated ? '; only the start is shown' : ''}`,
    }
  }, [notation])
  return (
    <div>
      <pre class="value" tabIndex={0}>
        <code>{shown}</code>
      </pre>
      <small>{about}</small>
    </div>
  )
}
