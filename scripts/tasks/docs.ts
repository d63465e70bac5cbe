// Regenerates the reference pages under docs/. With --check, fails if one is out of date.
for (const script of [
  'config-docs.mjs',
  'broker-docs.ts',
  'error-docs.mjs',
  'cli-docs.ts',
  'limit-docs.ts',
  'speed-docs.ts',
]) {
  await import(new URL(`../${script}`, import.meta.url).href)
}
