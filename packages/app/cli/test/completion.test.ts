/** Loads the generated scripts into the real shells. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { completionScript, type Shell } from '../src/completion/scripts.ts'
import { program } from '../src/program.ts'

const directory = mkdtempSync(join(tmpdir(), 'base-kv-completion-'))
afterAll(() => rmSync(directory, { recursive: true }))

/** Each driver prints the candidates for the command line in $LINE, one per line. */
const DRIVERS: Readonly<Record<Shell, readonly string[]>> = {
  bash: [
    '-c',
    `source ./_base-kv
    read -ra COMP_WORDS <<< "$LINE"
    [[ $LINE == *' ' ]] && COMP_WORDS+=('')
    COMP_LINE=$LINE COMP_POINT=\${#LINE}
    COMP_CWORD=$((\${#COMP_WORDS[@]} - 1))
    $(complete -p base-kv | cut -d ' ' -f 3)
    printf '%s\\n' "\${COMPREPLY[@]}"`,
  ],
  // Completion runs only in the line editor, so this types into a pseudo-terminal and records what is added.
  zsh: [
    '-fc',
    `zmodload zsh/zpty
    zpty shell zsh -fi
    zpty -w shell 'source ./record.zsh'
    zpty -r shell output '*READY*'
    zpty -wn shell "$LINE"$'\\t'
    zpty -r shell output '*DONE*'
    zpty -d shell
    cat matches`,
  ],
  fish: ['--no-config', '-c', 'source ./_base-kv; complete -C "$LINE" | cut -f 1'],
}

const RECORD_ZSH = `fpath=($PWD $fpath)
autoload -U compinit && compinit -u -D
: > matches
compadd() {
  local -a found
  [[ " $* " == *' -'[ODA]' '* ]] || { builtin compadd -O found "$@"; print -rl -- $found >> matches }
  builtin compadd "$@"
}
complete-and-report() { zle complete-word; print DONE }
zle -N complete-and-report
bindkey '^I' complete-and-report
zle-line-init() { print READY }
zle -N zle-line-init
`

const CASES: readonly (readonly [string, readonly string[]])[] = [
  ['base-kv bala', ['balancer']],
  ['base-kv balancer rules ', ['get', 'help', 'set', 'unset']],
  ['base-kv --endpoints scan range sp', ['split']],
  ['base-kv scan --keys', ['--keys-only']],
  ['base-kv incr k --tt', ['--ttl']],
  ['base-kv get k -o ', ['json', 'raw', 'table', 'wide', 'yaml']],
  ['base-kv completion ', ['bash', 'fish', 'zsh']],
  ['base-kv get ', []],
  ['base-kv mqtt ses', ['session']],
  ['base-kv backup re', ['restore']],
  ['base-kv scan --s', ['--service', '--snapshot', '--start']],
  ['base-kv inb', []],
  ['base-kv mqtt session l', ['list']],
  ['base-kv scan --service in', ['inbox.store']],
  ['base-kv --endpoints a:1 node drain ', ['n1', 'n2']],
  ['base-kv range replicas --voters n1,', ['n1,n2']],
  ['base-kv balancer disable ra', ['range-split']],
  ['base-kv cluster kill le', ['leader']],
]

/** Stands in for the program, and answers only if it gets exactly the typed words. */
const PROGRAM = `#!/bin/sh
case "$*" in
  'complete-names -- --endpoints a:1 node drain ') echo n1; echo n2 ;;
  'complete-names -- range replicas --voters n1,') echo n1,n2 ;;
  'complete-names -- balancer disable ra') echo range-split ;;
  'complete-names -- cluster kill le') echo n1; echo leader ;;
esac
`

for (const shell of ['bash', 'zsh', 'fish'] as const) {
  const isInstalled = spawnSync(shell, ['--version']).status === 0
  if (!isInstalled) process.stderr.write(`skipping ${shell} completion: ${shell} is not installed\n`)
  const run = isInstalled ? test : test.skip
  run(
    `${shell} completes commands, options and values`,
    () => {
      writeFileSync(join(directory, '_base-kv'), completionScript(shell, program({ exitCode: 0 })))
      writeFileSync(join(directory, 'record.zsh'), RECORD_ZSH)
      writeFileSync(join(directory, 'base-kv'), PROGRAM, { mode: 0o755 })
      for (const [line, expected] of CASES) {
        const env = { PATH: `${directory}:${process.env.PATH}`, HOME: directory, TERM: 'xterm', LINE: line }
        const { stdout, stderr } = spawnSync(shell, DRIVERS[shell], {
          cwd: directory,
          env,
          encoding: 'utf8',
          timeout: 60_000,
        })
        const candidates = [...new Set(stdout.split('\n').filter(Boolean))].sort()
        expect({ line, candidates, stderr }).toEqual({ line, candidates: expected, stderr: '' })
      }
    },
    120_000,
  )
}
