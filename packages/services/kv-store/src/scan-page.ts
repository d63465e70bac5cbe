/** The query for one page of a scan. It can carry the span of the whole scan, which a range cannot tell from a page. */
import type { Boundary } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { decodeRequest } from './kv-commands.ts'

/** @param whole null for a scan with a limit, which may end anywhere */
export function encodeScanPage(page: v1.ScanRequest.$Properties, whole: Boundary | null): Uint8Array {
  const body = v1.ScanRequest.encode(page).finish()
  return whole ? Buffer.concat([body, v1.WholeScan.encode({ span: whole }).finish()]) : body
}

/** @throws KvError BadRequest */
export function wholeScanOf(body: Uint8Array): Boundary | null {
  const { span } = decodeRequest(() => v1.WholeScan.decode(body))
  return span ? { start: span.start ?? null, end: span.end ?? null } : null
}
