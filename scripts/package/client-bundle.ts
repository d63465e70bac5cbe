/** The code of the client-only package: the documented client API and the gRPC library in one CommonJS file, and the Keyv adapter in another. */
import { join } from 'node:path'
import { build } from 'esbuild'
import { root } from '../launch/root.mjs'
import { licensesOf, omitProtoLoader, useClientAt } from './bundling.mjs'

export interface ClientBundle {
  readonly code: string
  /** The licenses of the third-party packages in `code`. */
  readonly licenses: string
}

const COMMON_JS = {
  absWorkingDir: root,
  bundle: true,
  format: 'cjs',
  platform: 'node',
  target: 'node26',
  tsconfigRaw: {},
  logLevel: 'warning',
  write: false,
} as const

/** Bundles from dist/, which must be up to date. @param external the packages that are installed instead of bundled */
export async function bundleClient(external: string[]): Promise<ClientBundle> {
  const { outputFiles, metafile } = await build({
    ...COMMON_JS,
    entryPoints: [join(root, 'dist/base-kv/client/dist/index.js')],
    external,
    banner: { js: '/*! Third-party licenses: THIRD-PARTY-LICENSES */' },
    legalComments: 'none',
    metafile: true,
    plugins: [omitProtoLoader],
  })
  return { code: outputFiles.map(({ text }) => text).join(''), licenses: licensesOf(metafile) }
}

/** @param clientPath where the adapter finds the client's bundle */
export async function bundleKeyv(clientPath: string): Promise<string> {
  const entryPoints = [join(root, 'dist/adapters/keyv/dist/index.js')]
  const { outputFiles } = await build({ ...COMMON_JS, entryPoints, plugins: [useClientAt(clientPath)] })
  return outputFiles.map(({ text }) => text).join('')
}
