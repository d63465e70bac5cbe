import { startService } from './service-cluster.ts'

/**
 * A store in which each read of a view takes `readMs` of its coprocessor's time, as on a saturated node.
 * @param beforeRead is called before each read
 */
export async function startSlowService(name, makeCoprocessor, readMs, beforeRead = () => {}) {
  let nowMs = 0
  const seen = { tookMs: [], views: 0, openViews: 0 }
  const slowed = (target, method) => {
    const read = target[method].bind(target)
    target[method] = (...given) => {
      beforeRead()
      nowMs += readMs
      return read(...given)
    }
    return target
  }
  function watched(view) {
    const [scan, close] = [view.scan.bind(view), view.close.bind(view)]
    seen.views++
    seen.openViews++
    view.scan = (space, options) => slowed(scan(space, options), 'next')
    view[Symbol.asyncDispose] = () => close().finally(() => seen.openViews--)
    return slowed(view, 'getMany')
  }
  const service = await startService(name, ({ clock }) => {
    const coprocessor = makeCoprocessor({ ...clock, monotonicMs: () => nowMs })
    const query = coprocessor.query.bind(coprocessor)
    coprocessor.query = async (kind, body, state) => {
      const startMs = nowMs
      const readView = () => watched(state.readView())
      const reply = await query(kind, body, { boundary: state.boundary, get: (key) => state.get(key), readView })
      seen.tookMs.push(nowMs - startMs)
      return reply
    }
    return coprocessor
  })
  return { service, seen }
}
