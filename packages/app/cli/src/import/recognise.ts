import { JsonCursor } from './json-cursor.ts'
import type { Format, Input } from './record.ts'

/** More than a record of any of these formats has. */
const FIELDS_MAX = 8

/** Tells the exports of etcd, Consul and base-kv apart by the fields of the first object. */
export async function recognise(input: Input): Promise<Format | undefined> {
  const cursor = new JsonCursor(input)
  try {
    await cursor.records().next()
    if ((await cursor.peek()) !== '{') return undefined
    const names = new Set<string>()
    for await (const name of cursor.members()) {
      if (name === 'kvs' && (await cursor.peek()) === '[') return 'etcd'
      if (names.add(name).size > FIELDS_MAX) return undefined
      // Only etcd's header is nested, and a nested value of another format could be of any size.
      if (name !== 'header' && (await cursor.peek()) === '{') break
      const { text } = await cursor.value(cursor.place)
      if (name === 'header' && /"(?:cluster_id|revision)"/.test(text)) return 'etcd'
    }
    if (!names.has('key') || !names.has('value')) return undefined
    return names.has('flags') ? 'consul' : 'jsonl'
  } finally {
    await cursor.close()
  }
}
