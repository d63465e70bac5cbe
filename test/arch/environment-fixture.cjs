// Loaded by jest-environment.test.ts, which asserts the position of the next line.
exports.stack = new Error().stack
exports.load = (name) => import(name)
exports.readings = () => [Date.now(), performance.now(), Math.random()]
exports.timers = () => ({
  setTimeout,
  setImmediate,
  setInterval,
  clearTimeout,
  clearImmediate,
  clearInterval,
  queueMicrotask,
})
