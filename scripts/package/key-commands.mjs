// @ts-check
// One script for `get`, `put` and the other commands in packages/app/cli/src/startup/key-bundle.ts. Finding, reading
// and linking their several hundred modules takes most of their time otherwise.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { root } from '../launch/root.mjs'
import { filesBesideSources, pathsOfSources } from '../tasks/bundle.mjs'
import { licensesOf, omitProtoLoader } from './bundling.mjs'

const directory = join(root, 'dist/app/cli/dist')
/** The modules that implement those commands. */
const IMPLEMENTATIONS = /^\.\/commands\/(?:data|scan|txn)\.js$/
const MESSAGE = /^ {8}v1\.(\w+) = \(function\(\) \{$([^]*?)^ {8}\}\)\(\);$/gm

/**
 * Bundles from dist/, which must be up to date.
 *
 * @returns {Promise<{ path: string, contents: string }[]>} the script and its licenses
 */
export async function bundleKeyCommands() {
  const path = join(directory, 'key-commands.cjs')
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: [join(directory, 'main.js')],
    bundle: true,
    external: ['yaml'],
    format: 'cjs',
    platform: 'node',
    target: 'node26',
    tsconfigRaw: {},
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 200,
    banner: {
      js: `/*! Third-party licenses: key-commands.licenses.txt */\n'use strict'\n${pathsOfSources};`,
    },
    legalComments: 'none',
    logLevel: 'warning',
    metafile: true,
    write: false,
    plugins: [omitOtherCommands, omitProtoLoader, defineMessagesOnUse, quickIsIPv6, filesBesideSources(path)],
  })
  return [
    { path, contents: outputFiles.map(({ text }) => text).join('') },
    { path: join(directory, 'key-commands.licenses.txt'), contents: licensesOf(metafile) },
  ]
}

/**
 * The program*.js modules define the command tree, which stays complete, and import each implementation on demand.
 *
 * @type {import('esbuild').Plugin}
 */
const omitOtherCommands = {
  name: 'omit-other-commands',
  setup({ onResolve }) {
    onResolve({ filter: /^/ }, ({ kind, importer, path }) => {
      const isCommand = kind === 'dynamic-import' && importer.startsWith(directory) && /\/program[^/]*$/.test(importer)
      return isCommand && !IMPLEMENTATIONS.test(path) ? { path, namespace: 'omitted' } : undefined
    })
  },
}

/**
 * A command uses about ten of the two hundred generated message classes.
 *
 * @type {import('esbuild').Plugin}
 */
const defineMessagesOnUse = {
  name: 'define-messages-on-use',
  setup({ onLoad }) {
    onLoad({ filter: /\/protocol\/generated\/basekv\.js$/ }, ({ path }) => {
      const code = readFileSync(path, 'utf8')
      if (code.search(MESSAGE) < 0) throw new Error('the layout of the generated messages has changed')
      const defineOnUse = `function defineOnUse(target, name, make) {
        const get = () => Object.defineProperty(target, name, { value: make() })[name]
        Object.defineProperty(target, name, { configurable: true, enumerable: true, get })
      }`
      return { contents: `${code.replace(MESSAGE, 'defineOnUse(v1, "$1", () => {$2});')}\n${defineOnUse}` }
    })
  },
}

/**
 * grpc-js calls `net.isIPv6` on every host, and compiling its regular expression takes a twentieth of the command's time.
 *
 * @type {import('esbuild').Plugin}
 */
const quickIsIPv6 = {
  name: 'quick-is-ipv6',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^(?:node:)?net$/, namespace: 'file' }, () => ({ path: 'net', namespace: 'net' }))
    onLoad({ filter: /^/, namespace: 'net' }, () => ({
      contents: `const net = require('node:net')
        const isIPv6 = (host) => String(host).includes(':') && net.isIPv6(host)
        module.exports = { ...net, isIPv6 }`,
    }))
  },
}
