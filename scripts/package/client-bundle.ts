/** The code of the client-only package: the documented client API and the gRPC library in one CommonJS file. */
import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { root } from '../launch/root.mjs'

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
  const folders = new Set(Object.keys(metafile.inputs).flatMap((path) => PACKAGE_FOLDER.exec(path) ?? []))
  const code = outputFiles.map(({ text }) => text).join('')
  return { code, licenses: [...folders].sort().map(licenseOf).join('\n\n') }
}

const PACKAGE_FOLDER = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/

/** grpc-js loads proto-loader only to serve channelz and to parse ORCA load reports. The client does neither. */
const omitProtoLoader: Plugin = {
  name: 'omit-proto-loader',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^@grpc\/proto-loader$/ }, ({ path }) => ({ path, namespace: 'omitted' }))
    onLoad({ filter: /^/, namespace: 'omitted' }, ({ path }) => ({
      contents: `throw new Error('${path} is not part of base-kv-client')`,
    }))
  },
}

function licenseOf(folder: string): string {
  const read = (file: string): string => readFileSync(resolve(root, folder, file), 'utf8')
  const { name, version } = JSON.parse(read('package.json')) as { name: string; version: string }
  const file = readdirSync(resolve(root, folder)).find((candidate) => /^licen[cs]e/i.test(candidate))
  if (file === undefined) throw new Error(`${name} has no license file`)
  return `${name} ${version}\n\n${read(file)}`
}
