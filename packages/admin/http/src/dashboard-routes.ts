/** Serves the dashboard's static files, which the build writes to dist/ui. They contain no cluster data. */
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import type { FastifyInstance } from 'fastify'
import { KvError } from '@base-kv/base'

const CONTENT_TYPES = new Map([
  ['index.html', 'text/html'],
  ['app.js', 'text/javascript'],
  ['app.css', 'text/css'],
  ['icon.svg', 'image/svg+xml'],
  ['licenses.txt', 'text/plain'],
])

const HEADERS = {
  'content-security-policy': [
    ...['default-src', 'base-uri', 'form-action', 'frame-ancestors'].map((directive) => `${directive} 'none'`),
    ...['script-src', 'style-src', 'img-src', 'connect-src'].map((directive) => `${directive} 'self'`),
    "require-trusted-types-for 'script'",
  ].join('; '),
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'same-origin',
  'x-content-type-options': 'nosniff',
  'cache-control': 'no-cache',
  vary: 'accept-encoding',
}

export function addDashboardRoutes(app: FastifyInstance): void {
  const undocumented = { schema: { hide: true } }
  // Relative, so that it works under a proxy's path prefix.
  for (const path of ['/', '/ui']) app.get(path, undocumented, (_request, reply) => reply.redirect('ui/'))
  app.get<{ Params: { '*': string } }>('/ui/*', undocumented, async ({ params, headers }, reply) => {
    const name = params['*'] || 'index.html'
    const type = CONTENT_TYPES.get(name)
    if (!type) throw new KvError('NotFound', `unknown path /ui/${name}`, { hint: 'the dashboard is at /ui/' })
    const gzipped = await readFile(new URL(`../dist/ui/${name}.gz`, import.meta.url)).catch((cause: unknown) => {
      throw new KvError('NotFound', 'cannot read the dashboard', { hint: 'in a clone, run `npm run build`', cause })
    })
    reply.headers(HEADERS).type(`${type}; charset=utf-8`)
    const acceptsGzip = /\bgzip\b(?!\s*;\s*q=0(?![.\d]*[1-9]))/.test(headers['accept-encoding'] ?? '')
    return acceptsGzip ? reply.header('content-encoding', 'gzip').send(gzipped) : promisify(gunzip)(gzipped)
  })
}
