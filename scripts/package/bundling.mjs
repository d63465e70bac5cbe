// @ts-check
// What the bundles that ship have in common.
import { readdirSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { root } from '../launch/root.mjs'

const PACKAGE_FOLDER = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/

/**
 * grpc-js loads proto-loader only to serve channelz and to parse ORCA load reports. The client does neither.
 *
 * @type {import('esbuild').Plugin}
 */
export const omitProtoLoader = {
  name: 'omit-proto-loader',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^@grpc\/proto-loader$/ }, ({ path }) => ({ path, namespace: 'omitted' }))
    onLoad({ filter: /^/, namespace: 'omitted' }, ({ path }) => ({
      contents: `throw new Error('${path} is not part of this bundle')`,
    }))
  },
}

/**
 * Makes an adapter's bundle load the client's bundle, so that both have one KvError class. The adapter may use only the
 * client's documented values.
 *
 * @param {string} path of the client's bundle, relative to the adapter's
 * @returns {import('esbuild').Plugin}
 */
export const useClientAt = (path) => ({
  name: 'use-client',
  setup({ onResolve }) {
    onResolve({ filter: /\/base-kv\/client\/dist\/internal\.js$/ }, () => ({ path, external: true }))
  },
})

/**
 * @param {import('esbuild').Metafile} metafile
 * @returns {string} the licenses of the third-party packages in a bundle
 */
export function licensesOf({ inputs }) {
  const folders = new Set(Object.keys(inputs).flatMap((path) => PACKAGE_FOLDER.exec(path) ?? []))
  return [...folders].sort().map(licenseOf).join('\n\n')
}

/** @param {string} folder */
function licenseOf(folder) {
  const read = (/** @type {string} */ file) => readFileSync(resolve(root, folder, file), 'utf8')
  const { name, version } = JSON.parse(read('package.json'))
  const file = readdirSync(resolve(root, folder)).find((candidate) => /^licen[cs]e/i.test(candidate))
  if (file === undefined) throw new Error(`${name} has no license file`)
  return `${name} ${version}\n\n${read(file)}`
}
