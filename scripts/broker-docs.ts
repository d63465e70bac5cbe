// Fills the table of settings in docs/mqtt-broker.md from the broker's schema. With --check, only compares.
import { readFileSync, writeFileSync } from 'node:fs'
import { allowedText, defaultText } from '../packages/app/config/src/index.ts'
import { brokerSchema, PAGE } from '../packages/app/mqtt-broker/src/schema.ts'

const SECTION = /(<!-- settings: [^\n]* -->\n)[^]*?(<!-- \/settings -->)/

const rows = brokerSchema.map(
  (knob) => `| \`${knob.key}\` | ${allowedText(knob.type)} | ${defaultText(knob)} | ${knob.about} |\n`,
)
const table = `| Key | Allowed values | Default | Description |\n|---|---|---|---|\n${rows.join('')}`

const path = new URL(`../${PAGE}`, import.meta.url)
const current = readFileSync(path, 'utf8')
if (!SECTION.test(current)) throw new Error(`${PAGE} has no settings section`)
const generated = current.replace(SECTION, (_match, start: string, end: string) => start + table + end)
if (generated !== current && process.argv.includes('--check')) {
  console.error(`${PAGE} is out of date; run \`npm run docs\``)
  process.exitCode = 1
} else if (generated !== current) writeFileSync(path, generated)
