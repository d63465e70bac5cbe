/** Environment for a Node.js process whose wall clock reads `wallMs` now and runs on from there. */
export function shiftedClock(wallMs: number): Record<string, string> {
  // grpc-js compares deadlines from Date.now() with new Date(), so both must move.
  const preload = `const real = Date.now
    const now = () => real() + ${wallMs - Date.now()}
    Date.now = now
    globalThis.Date = new Proxy(Date, {
      construct: (target, args, derived) => Reflect.construct(target, args.length > 0 ? args : [now()], derived),
    })`
  const option = `--import=data:text/javascript,${encodeURIComponent(preload)}`
  return { NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} ${option}` }
}
