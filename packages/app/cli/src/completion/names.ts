/** Completes the names that depend on the cluster. The scripts run this as the hidden command `complete-names`. */
import { homedir } from 'node:os'
import type { Command } from 'commander'
import { callAdmin } from '../call-admin.ts'
import type { ClientFlags } from '../client-options.ts'
import { clusterFolder, processesOf, readCluster } from '../cluster/cluster-folder.ts'
import { commandPath } from '../command.ts'
import { fetchStores } from '../commands/inspect.ts'
import { moveLeadingOptions } from '../leading-options.ts'
import { type NameKind, namesOfArgument, namesOfOption } from './name-kinds.ts'

/** The shell is blocked meanwhile. */
const TIMEOUT = '2s'
/** Offered if no node answers. */
const BUILT_IN_BALANCERS = ['replica-count', 'range-leader', 'range-split', 'range-merge']
/** bash inserts a candidate without quoting it. */
const PLAIN_WORD = /^[\w.@/-]+$/

type Flags = ClientFlags & { readonly data?: string }

const SOURCES: Readonly<Record<NameKind, (flags: Flags) => Promise<string[]> | string[]>> = {
  node: async (flags) => (await fetchStores(flags)).map(({ node }) => node),
  balancer: (flags) =>
    callAdmin(flags, { path: '/store/balancers' }).then(
      (balancers) => balancers.map(({ shortName }) => shortName),
      () => BUILT_IN_BALANCERS,
    ),
  process({ data }) {
    const cluster = readCluster(clusterFolder(data))
    return cluster ? processesOf(cluster).map(({ name }) => name) : []
  },
  processOrLeader: async (flags) => [...(await SOURCES.process(flags)), 'leader'],
}

/** @param typed the words after the program's name; the last is the one being completed, and may be empty */
export async function completeNames(root: Command, typed: readonly string[]): Promise<string[]> {
  const words = typed.flatMap((word) => /^(--[\w-]+)=(.*)$/.exec(word)?.slice(1) ?? word).map(expand)
  const current = words.pop() ?? ''
  const args = moveLeadingOptions(root, words)
  const path = commandPath(root, args)
  const command = path.at(-1) ?? root
  const option = command.options.find(({ long, required }) => required && long === args.at(-1))
  const { operands } = command.parseOptions(args.slice(path.length, option ? -1 : undefined))
  const isAtName = operands.length === 0 || command.registeredArguments[0]?.variadic
  const kind = option ? namesOfOption(option) : isAtName ? namesOfArgument(command) : undefined
  if (kind === undefined) return []
  const names = new Set(await SOURCES[kind]({ ...command.opts<Flags>(), timeout: TIMEOUT }))
  // In a comma-separated list, only the last item is completed.
  const head = current.slice(0, current.lastIndexOf(',') + 1)
  return [...names]
    .filter((name) => PLAIN_WORD.test(name) && !head.split(',').includes(name))
    .map((name) => head + name)
}

/** The shell has not yet removed quotes or expanded `~` and variables. */
const expand = (word: string): string =>
  word
    .replace(/^(["'])(.*)\1$/, '$2')
    .replace(/^~(?=\/)/, () => homedir())
    .replaceAll(/\$\{?(\w+)\}?/g, (text, name: string) => process.env[name] ?? text)
