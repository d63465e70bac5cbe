// docs/configuration.md from the schema that also checks a node's configuration, and the limits that the services keep to.
//   node --conditions=source scripts/config-docs.mjs            write
//   node --conditions=source scripts/config-docs.mjs --check    compare, exit 1 on a difference
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { format, resolveConfig } from 'prettier'
import { builtInFactories } from '../packages/balance/balancers/src/index.ts'
import { stateLimits } from '../packages/services/topics/src/index.ts'
import { allowedText, defaultText, environmentName, schema } from '../packages/app/daemon/src/config/index.ts'

const path = fileURLToPath(new URL('../docs/configuration.md', import.meta.url))
const sample = readFileSync(new URL('../docs/node.example.yaml', import.meta.url), 'utf8')
const cell = (text) => text.replaceAll('|', '\\|')

const rows = schema.map((knob) => {
  const names = [knob.key, ...(knob.aliases ?? []).map((alias) => `${alias} (alias)`)]
  const meaning = [knob.about, knob.tradeOff].filter(Boolean).join(' ')
  return `| ${names.map((name) => `\`${name.replace(' (alias)', '')}\`${name.endsWith(')') ? ' (alias)' : ''}`).join(', ')} | ${cell(allowedText(knob.type))} | ${cell(defaultText(knob))} | ${cell(meaning)} |`
})

const named = builtInFactories(1).filter(({ isBuiltin }) => !isBuiltin)
const balancers = named.map(({ className, aliases, shortName, services, isEnabledByDefault }) => {
  const names = [className, ...aliases].map((name) => `\`${name}\``).join(', ')
  return `| ${services.join(', ')} | \`${shortName}\` | ${isEnabledByDefault ? 'yes' : 'no'} | ${names} |`
})
const ruleRows = [...new Set(named.map(({ shortName }) => shortName))].flatMap((shortName) => {
  const alike = named.filter((factory) => factory.shortName === shortName)
  return alike[0].specs.map(({ key, aliases = [], allowed, about }) => {
    const initial = ({ specs }) => {
      const spec = specs.find((one) => one.key === key)
      return spec.initialText ?? String(spec.initial)
    }
    const initials = new Set(alike.map(initial))
    const text =
      initials.size === 1
        ? [...initials][0]
        : alike.map((one) => `${initial(one)} (${one.services.join(', ')})`).join(', ')
    const names = [`\`${key}\``, ...aliases.map((alias) => `\`${alias}\` (alias)`)].join(', ')
    return `| \`${shortName}\` | ${names} | ${allowed} | ${text} | ${cell(about)} |`
  })
})

const { tenantBytesMax, nameBytesMax, itemsMax, insertBytesMax, copyBytes, topicsMax, rememberedMs, groupRemovalsMax } =
  stateLimits
const fixedRows = [
  ['The name of a tenant', tenantBytesMax, 'bytes'],
  ['The name of a client, a receiver or a group; `options` of a route', nameBytesMax, 'bytes'],
  ['Subscriptions of one `Subscribe`, messages of one `Insert`', itemsMax],
  [
    `What one client gets by one \`Insert\`, each message with ${copyBytes.toLocaleString('en-US')} bytes more`,
    insertBytesMax / 2 ** 20,
    'MiB',
  ],
  ['Topics of one `MatchTopics`', topicsMax],
  ['What one page has, whatever `limit` asks for', itemsMax],
  [
    'How long a removed route is remembered, against additions that come late; and an ended session',
    rememberedMs / 60_000,
    'minutes',
  ],
  ['Removals remembered of one group', groupRemovalsMax],
].map(([what, limit, unit = '']) => `| ${what} | ${limit.toLocaleString('en-US')} ${unit} |`)

const text = `# Configuration of a node

<!-- Made by scripts/config-docs.mjs from packages/app/daemon/src/config/schema.ts: change it there. -->

\`base-kv node start --config FILE\` reads one YAML file. The environment wins over the file, the file over the
defaults. Paths in the file begin at the file's folder.

## A minimal file

\`docs/node.example.yaml\`:

\`\`\`yaml
${sample.trim()}
\`\`\`

## Keys

| key | allowed | default | meaning |
| --- | --- | --- | --- |
${rows.join('\n')}

## Limits that no setting changes

Of the stores for brokers, \`dist.worker\`, \`inbox.store\` and \`retain.store\`. Those of topics and filters are settings:
\`topics.bytesMax\`, \`topics.levelsMax\`, \`topics.levelBytesMax\`. Requests that go beyond are refused as BadRequest. Routes, retained messages
and clients that get a message may be any number in one request: nodes pass them on in parts.

| what | limit |
| --- | --- |
${fixedRows.join('\n')}

## Balancers

\`balancers\` of a service names those that run from the start. Without it these run:

| service | short name | on by default | class name |
| --- | --- | --- | --- |
${balancers.join('\n')}

Each may have rules; what is left out has its default:

\`\`\`yaml
kvStoreConfig:
  balanceConfig:
    balancers:
      org.apache.bifromq.kv.store.balance.ReplicaCntBalancerFactory:
        votersPerRange: 5
      org.apache.bifromq.kv.store.balance.RangeLeaderBalancerFactory:
\`\`\`

| balancer | rule | allowed | default | meaning |
| --- | --- | --- | --- | --- |
${ruleRows.join('\n')}

## Value formats

These apply to the file, the environment and balancer rules in either.

| Type | Accepted forms |
| --- | --- |
| Number | \`3\`, \`"3"\`, \`10_000\` |
| Duration (names ending in \`Ms\`) | Milliseconds, or with units: \`500ms\`, \`2s\`, \`1h30m\`, \`7d\` |
| Size | Bytes, or with a unit. \`64Mi\` and \`64 MiB\` are powers of 1024; \`64M\` and \`64MB\` are powers of 1000. |
| Boolean | \`true\`, \`yes\`, \`on\`, \`1\` and \`false\`, \`no\`, \`off\`, \`0\`, in any case |
| Log level | Any case: \`info\`, \`INFO\` |
| Listen address | \`host:port\`. \`:7701\` means \`0.0.0.0:7701\`. |
| List | A YAML list or a comma-separated string; a trailing comma is ignored |
| Text | Taken as written: \`zone: 01\` is \`"01"\` |

YAML aliases and merge keys (\`<<\`) work everywhere. Top-level keys that start with \`x-\` are ignored and can hold anchors.
\`\${VAR}\` and \`~/\` are not expanded. They cause a warning, as does an unknown \`BASE_KV_*\` variable.

## Check a configuration

\`base-kv node check --config FILE\` validates the file, the environment, certificates, plugins and balancer rules. It opens no
port and writes nothing, so it is safe beside a running node. It exits with 78 on an error, or with \`--strict\` on a warning.
\`-o yaml\` prints the effective value of every setting, except secrets.

## Environment

\`BASE_KV_\` and the path in capitals sets a key; lists are separated by commas. Words of one name are separated by an
underscore, or not: \`BASE_KV_DATA_DIR\` and \`BASE_KV_DATADIR\` are the same. An empty variable counts as absent. Balancers are
given as JSON or YAML on one line.

${schema.map((knob) => `- \`${environmentName(knob.key)}\`: \`${knob.key}\``).join('\n')}

## Mistakes

A wrong configuration ends the start with exit code 78 and one error: file, line and column (or the variable's
name), the key, what was given, what is allowed, and the nearest known key. Unknown keys and keys given twice are errors.
What is said of a service that this node does not host is checked all the same.
`

const made = await format(text, { ...(await resolveConfig(path)), parser: 'markdown' })
const old = existsSync(path) ? readFileSync(path, 'utf8') : ''
if (process.argv.includes('--check')) {
  if (made !== old) {
    console.error(
      'docs/configuration.md is not what the schema says: run node scripts/config-docs.mjs on the pinned Node',
    )
    process.exit(1)
  }
} else if (made !== old) writeFileSync(path, made)
