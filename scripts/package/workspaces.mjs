// @ts-check
// The workspaces of architecture.json, and which of them the root package ships.
// This directory is JavaScript with JSDoc types because npm may run it below node_modules, where Node.js strips no types.
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'

/** @typedef {{ imports: string[], npm?: string[], peers?: Record<string, string>, files?: string[], entries?: Record<string, string> }} Workspace */

/** @type {Record<string, Workspace>} Keyed by the folder under packages/. */
export const workspaces = JSON.parse(readFileSync(new URL('../../architecture.json', import.meta.url), 'utf8')).packages

/** @type {Record<string, string>} The workspace behind each `base-kv/NAME` import. */
export const libraries = {
  client: 'client',
  'abstract-level': 'abstract-level',
  'aedes-persistence': 'aedes-persistence',
  mqemitter: 'mqemitter',
  keyv: 'keyv',
  testing: 'test-node',
  balancer: 'runtime',
}

/**
 * @param {string} name the NAME of `@base-kv/NAME`
 * @returns {string}
 */
export function folderOf(name) {
  const folder = Object.keys(workspaces).find((candidate) => basename(candidate) === name)
  if (folder === undefined) throw new Error(`architecture.json has no package named ${name}`)
  return folder
}

/** @type {Set<string>} Folders of the command, the chaos runner, the libraries and everything they import. */
export const shipped = new Set(['cli', 'chaos', ...Object.values(libraries)].map(folderOf))
for (const folder of shipped) for (const name of workspaces[folder]?.imports ?? []) shipped.add(folderOf(name))

/** The libraries that also have a CommonJS build, for versions of Node and TypeScript that cannot require() an ES module. */
export const commonJsLibraries = ['client', 'balancer', 'keyv', 'testing']

/** @type {Set<string>} Folders of those libraries and everything they import. */
export const commonJsFolders = new Set(commonJsLibraries.map((name) => folderOf(libraries[name] ?? name)))
for (const folder of commonJsFolders)
  for (const name of workspaces[folder]?.imports ?? []) commonJsFolders.add(folderOf(name))
