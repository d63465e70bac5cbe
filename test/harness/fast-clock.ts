/** Environment for a Node.js process whose monotonic clock and `setTimeout` run `factor` times as fast. */
export function fastClock(factor: number): Record<string, string> {
  const preload = `const [now, after] = [performance.now.bind(performance), setTimeout]
    performance.now = () => now() * ${factor}
    globalThis.setTimeout = (run, delayMs = 0, ...args) => after(run, delayMs / ${factor}, ...args)`
  const option = `--import=data:text/javascript,${encodeURIComponent(preload)}`
  return { NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} ${option}` }
}
