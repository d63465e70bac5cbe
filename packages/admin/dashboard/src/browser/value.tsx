import { useMemo, useState } from 'preact/hooks'
import { bytes } from '../format.ts'
import { revealControls } from '../keys.ts'
import { formatJson } from './format-json.ts'
import { lineEndsName, splitLines } from './line-ends.ts'
import { bytesOf, textOf } from './value-text.ts'

/** More than this makes the page slow to lay out. */
const SHOWN_MAX = 64 * 1_024

/** @param notation as the API writes it */
export function Value({ notation }: { notation: string }) {
  const [isFormatted, setIsFormatted] = useState(true)
  const { shown, about, isJson } = useMemo(() => present(bytesOf(notation), isFormatted), [notation, isFormatted])
  return (
    <div>
      <pre class="value" tabIndex={0}>
        <code>{shown}</code>
      </pre>
      <div class="row value-notes">
        <small>{about}</small>
        {isJson && (
          <label>
            <input type="checkbox" checked={isFormatted} onChange={() => setIsFormatted(!isFormatted)} /> Format JSON
          </label>
        )}
      </div>
    </div>
  )
}

function present(value: Uint8Array, isFormatted: boolean): { shown: string; about: string; isJson: boolean } {
  const about = (kind: string | undefined, length: number) =>
    `${bytes(value.length)}${kind ? `, ${kind}` : ''}${length > SHOWN_MAX ? '; only the start is shown' : ''}`
  const stored = textOf(value)
  if (stored === undefined) {
    const shown = value
      .subarray(0, SHOWN_MAX)
      .toHex()
      .replace(/..(?!$)/g, '$& ')
    return { shown, about: about('binary, in hex', value.length), isJson: false }
  }
  const [json, lines] = [formatJson(stored, SHOWN_MAX), splitLines(stored)]
  const [text, lineEnds] = [(isFormatted && json) || lines.text, lineEndsName(lines)]
  return {
    shown: text.slice(0, SHOWN_MAX).replace(/[^\t\n]+/g, revealControls),
    about: about(lineEnds && `${lineEnds} line ends`, text.length),
    isJson: json !== undefined,
  }
}
