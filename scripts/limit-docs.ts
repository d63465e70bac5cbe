// Fills the table of the MQTT services in docs/limits.md from the limits that they enforce. With --check, only compares.
import { readFileSync, writeFileSync } from 'node:fs'
import { stateLimits as limits } from '../packages/mqtt/topics/src/index.ts'

const SECTION = /(<!-- limits:services -->\n)[^]*?(<!-- \/limits -->)/

const count = (value: number): string => value.toLocaleString('en-US')

const table = `| Item | Limit |
|---|---|
| Tenant name | ${count(limits.tenantBytesMax)} bytes |
| Name of a client, subscriber or shared group, and the \`options\` of a subscription route | ${count(limits.nameBytesMax)} bytes |
| Subscriptions per \`Subscribe\`; messages per \`Insert\`; items per page | ${count(limits.itemsMax)} |
| Data per client in one \`Insert\`, counting ${count(limits.copyBytes)} extra bytes per message | ${limits.insertBytesMax / 2 ** 20} MiB |
| Topics per \`MatchTopics\` | ${count(limits.topicsMax)} |
| Records of deleted subscriptions and sessions | Kept for ${limits.rememberedMs / 60_000} minutes, and at most ${count(limits.groupRemovalsMax)} per shared subscription |
`

const path = new URL('../docs/limits.md', import.meta.url)
const current = readFileSync(path, 'utf8')
if (!SECTION.test(current)) throw new Error('docs/limits.md has no section <!-- limits:services -->')
const generated = current.replace(SECTION, (_match, start: string, end: string) => start + table + end)
if (generated !== current) {
  if (process.argv.includes('--check')) {
    console.error('docs/limits.md is out of date; run `npm run docs`')
    process.exitCode = 1
  } else writeFileSync(path, generated)
}
