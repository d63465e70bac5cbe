import { formatDuration } from '@base-kv/base'
import { type Entry, type Folder, isFolder, type KeyPage, nameOf } from '../api/key-requests.ts'
import { bytes, number } from '../format.ts'
import { linkWith } from '../route.ts'
import { KeyName } from './key-name.tsx'
import { nameWithin } from './key-names.ts'

interface KeyTableProps {
  readonly prefix: string
  readonly rows: KeyPage['rows']
  /** The same rows with their sizes, as they were when last measured. */
  readonly measured: KeyPage['rows']
  readonly selected: string
}

export function KeyTable({ prefix, rows, measured, selected }: KeyTableProps) {
  const sizes = new Map(measured.map((row) => [nameOf(row), row]))
  return (
    <div class="scroll key-list">
      <table>
        <thead>
          <tr>
            <th>Name</th>
            <th class="number">Keys</th>
            <th class="number">Size</th>
            <th class="number">Expires</th>
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => {
            const [path, name] = [nameOf(row), nameWithin(prefix, nameOf(row))]
            return isFolder(row) ? (
              <FolderRow key={path} name={name} folder={{ ...sizes.get(path), ...row }} />
            ) : (
              <KeyRow key={path} name={name} entry={{ ...row, bytes: sizes.get(path)?.bytes }} selected={selected} />
            )
          })}
        </tbody>
      </table>
    </div>
  )
}

function FolderRow({ name, folder }: { name: string; folder: Folder }) {
  const { prefix, keys, moreKeys, bytes: size, moreBytes } = folder
  return (
    <tr>
      <th scope="row">
        <a class="folder" href={linkWith({ prefix, start: '' })}>
          <KeyName name={name} />
        </a>
      </th>
      <td class="number">{keys === undefined ? '–' : `${number(keys)}${moreKeys ? '+' : ''}`}</td>
      <td class="number">
        {size === undefined || (moreBytes && !size) ? '–' : `${bytes(size)}${moreBytes ? '+' : ''}`}
      </td>
      <td />
    </tr>
  )
}

function KeyRow({ name, entry, selected }: { name: string; entry: Entry; selected: string }) {
  const { key, bytes: size = null, ttlMs, lease } = entry
  return (
    <tr aria-current={key === selected}>
      <th scope="row">
        <a href={linkWith({ key })}>{name ? <KeyName name={name} /> : <i>(the folder’s own key)</i>}</a>
      </th>
      <td />
      <td class="number">{bytes(size)}</td>
      <td class="number">{lease ? 'with lease' : ttlMs === undefined ? '–' : `in ${formatDuration(ttlMs)}`}</td>
    </tr>
  )
}
