/** A flag for Node.js, or for `NODE_OPTIONS`, that runs an ES module before the program. */
export const preload = (source: string): string => `--import=data:text/javascript,${encodeURIComponent(source)}`
