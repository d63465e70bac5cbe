import { useMemo, useState } from 'preact/hooks'
import { type Entry, type Lifetime, readEntry, writeEntry } from '../api/key-requests.ts'
import { ApiError } from '../api/request.ts'
import { Select } from '../components/basics.tsx'
import { Confirm } from '../components/confirm.tsx'
import { keyBytes } from '../keys.ts'
import { useUnsavedEdit } from '../unsaved-edits.ts'
import { isJson, isJsonDocument } from './format-json.ts'
import { KeyName } from './key-name.tsx'
import { lineEndsName } from './line-ends.ts'
import { bytesOf, type Draft, draftBytes, draftOf, editDraft, type Encoding } from './value-text.ts'
import { Value } from './value.tsx'

const INVALID_HEX = 'the value is not valid hex: write two digits for each byte'

interface KeyEditorProps {
  /** For a new key, the text that its name starts with. */
  readonly name: string
  /** Null creates a key. */
  readonly entry: Entry | null
  onSaved?(name: string): void
  onClose(): void
}

/** Writes only if the key is as the user last saw it. After a conflict, it keeps the draft and offers to overwrite. */
export function KeyEditor({ name: initialName, entry, onSaved, onClose }: KeyEditorProps) {
  const [name, setName] = useState(initialName)
  const [initialDraft] = useState(() => draftOf(bytesOf(entry?.value ?? '')))
  const [draft, setDraft] = useState(initialDraft)
  const initialExpiry = entry ? 'keep' : 'never'
  const [expiry, setExpiry] = useState(initialExpiry)
  const [ttlSeconds, setTtlSeconds] = useState('60')
  const [conflict, setConflict] = useState<{ readonly current: Entry | null }>()
  const isEdited = name !== initialName || draft.text !== initialDraft.text || expiry !== initialExpiry
  useUnsavedEdit(isEdited, entry ? 'key' : undefined)
  const expected = conflict ? conflict.current : entry
  const wasJson = useMemo(() => isJsonDocument(new TextDecoder().decode(bytesOf(expected?.value ?? ''))), [expected])
  const breaksJson = wasJson && draft.encoding === 'text' && !isJson(draft.text)

  async function lifetime(): Promise<Lifetime> {
    if (expiry === 'ttl') return { ttlMs: Number(ttlSeconds) * 1_000 }
    if (expiry === 'never' || !expected) return {}
    // The time left has run down, or was renewed, while the user typed.
    const now = expected.ttlMs === undefined ? null : await readEntry(name)
    return now && now.revision === expected.revision ? now : expected
  }

  function showConflict(current: Entry | null): void {
    setConflict({ current })
    if (current || expiry !== 'keep') return
    // A key that is gone has no expiry to keep. If it had one, the empty field asks for a new one.
    setExpiry(expected?.lease || expected?.ttlMs !== undefined ? 'ttl' : 'never')
    setTtlSeconds('')
  }

  async function save(): Promise<void> {
    const value = draftBytes(draft)
    if (!value) throw new ApiError(400, { detail: INVALID_HEX })
    if (keyBytes(name) === undefined) throw new ApiError(400, { detail: 'the key is not valid hex or base64' })
    try {
      await writeEntry(name, value, { expected, lifetime: await lifetime() })
    } catch (error) {
      if ((error as ApiError).status !== 412) throw error
      showConflict(await readEntry(name))
      throw new ApiError(412, { detail: 'nothing was saved because of the conflict; your text is kept' })
    }
    onSaved?.(name)
  }

  const keeping = expected?.lease
    ? 'keep the lease'
    : expected?.ttlMs === undefined
      ? 'unchanged (never)'
      : 'keep the time left'
  return (
    <Confirm
      title={entry ? 'Edit key' : 'New key'}
      verb={entry ? 'Save' : 'Create'}
      instead={
        conflict && { key: expected?.revision ?? 0, verb: expected ? 'Overwrite' : 'Create again', action: save }
      }
      action={save}
      onClose={onClose}
      ignoresEscape
    >
      {entry ? (
        <KeyName name={name} charsMax={200} />
      ) : (
        <label class="field">
          Key
          <input
            required
            spellcheck={false}
            placeholder="Text, hex:… or base64:…"
            value={name}
            onInput={(event) => {
              setName(event.currentTarget.value)
              setConflict(undefined)
            }}
          />
        </label>
      )}
      <ValueField draft={draft} onChange={setDraft} />
      {breaksJson && (
        <p class="note warn" role="status">
          The stored value is JSON, but this text is not valid JSON. You can still save it.
        </p>
      )}
      <div class="row">
        <Select
          label="Expires"
          value={expiry}
          options={[
            ...(entry && expected ? [['keep', keeping] as const] : []),
            ['never', 'never'],
            ['ttl', 'after a new TTL'],
          ]}
          onChange={setExpiry}
        />
        {expiry === 'ttl' && (
          <label class="select">
            <input
              type="number"
              required
              min={1}
              value={ttlSeconds}
              onInput={(event) => setTtlSeconds(event.currentTarget.value)}
            />
            seconds
          </label>
        )}
      </div>
      {expected?.ttlMs !== undefined && !expected.lease && (
        <small>If this key is a lease or a lock, saving ends it and deletes the keys attached to it.</small>
      )}
      {conflict && <Conflict current={conflict.current} isNew={!entry} />}
    </Confirm>
  )
}

function ValueField({ draft, onChange }: { draft: Draft; onChange(draft: Draft): void }) {
  const [refusal, setRefusal] = useState('')
  const lineEnds = lineEndsName(draft)
  const convert = (encoding: string) => {
    const value = draftBytes(draft)
    const converted = value ? draftOf(value, encoding as Encoding) : { ...draft }
    const reason = value ? 'the value is binary' : INVALID_HEX
    setRefusal(converted.encoding === encoding ? '' : `Cannot edit it as text: ${reason}.`)
    onChange(converted)
  }
  return (
    <>
      <label class="field">
        Value
        <textarea
          rows={8}
          spellcheck={false}
          value={draft.text}
          onInput={(event) => onChange(editDraft(draft, event.currentTarget.value))}
        />
      </label>
      <Select
        label="Edit as"
        value={draft.encoding}
        options={[
          ['text', 'text'],
          ['hex', 'hex'],
        ]}
        onChange={convert}
      />
      {lineEnds && <small>The text has {lineEnds} line ends. They are kept.</small>}
      {refusal && <small role="status">{refusal}</small>}
      {/\p{Cf}/u.test(draft.text) && <small>The text has invisible characters. They are kept; hex shows them.</small>}
    </>
  )
}

const Conflict = ({ current, isNew }: { current: Entry | null; isNew: boolean }) => (
  <div class="note warn stack">
    <p>
      <b>Conflict:</b>{' '}
      {current
        ? `the key ${isNew ? 'already exists' : 'was changed while you edited it'}. Its value at revision ${current.revision}:`
        : 'the key was deleted or has expired.'}
    </p>
    {current && <Value notation={current.value ?? ''} />}
    {current && isNew && (current.lease || current.ttlMs !== undefined) && (
      <small>Overwriting replaces its TTL or lease with the expiry chosen above.</small>
    )}
  </div>
)
