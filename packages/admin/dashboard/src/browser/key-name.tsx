import { useMemo } from 'preact/hooks'
import { nameParts } from './key-names.ts'

/** Marks are highlighted, so that they differ from a key that contains the same text. */
export function KeyName({ name, charsMax = 120 }: { name: string; charsMax?: number }) {
  const parts = useMemo(() => nameParts(name, charsMax), [name, charsMax])
  return (
    <code class="key">{parts.map(({ text, isMark }, index) => (isMark ? <mark key={index}>{text}</mark> : text))}</code>
  )
}
