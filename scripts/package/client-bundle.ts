/** The code of the client-only package: the documented client API and the gRPC library in one CommonJS file. */
import { join } from 'node:path'
import { build } from 'esbuild'
import { root } from '../launch/root.mjs'
import { licensesOf, omitProtoLoader } from './bundling.mjs'

export interface ClientBundle {
  readonly code: string
  /** The licenses of the third-party packages in `code`. */
  readonly licenses: string
}

/** Bundles from dist/, which must be up to date. @param external the packages that are installed instead of bundled */
export async function bundleClient(external: string[]): Promise<ClientBundle> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: [join(root, 'dist/base-kv/client/dist/public.js')],
    bundle: true,
    external,
    format: 'cjs',
    platform: 'node',
    target: 'node20.15',
    tsconfigRaw: {},
    banner: { js: '/*! Third-party licenses: THIRD-PARTY-LICENSES */' },
    legalComments: 'none',
    logLevel: 'warning',
    metafile: true,
    write: false,
    plugins: [omitProtoLoader],
  })
  return { code: outputFiles.map(({ text }) => text).join(''), licenses: licensesOf(metafile) }
}
