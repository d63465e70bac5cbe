/**
 * Completion scripts. Each finds the command path in the words before the cursor, skipping options and their values, and
 * looks up the candidates in a generated table. Only for the names of nodes and balancers does it start a process.
 */
import type { Command } from 'commander'
import { type Candidate, type Context, contextsOf, type OptionCandidate } from './contexts.ts'

export type Shell = 'bash' | 'zsh' | 'fish'

export const completionScript = (shell: Shell, root: Command): string => ({ bash, zsh, fish })[shell](contextsOf(root))

const quote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`

/** Descriptions end before their details, which would not fit a menu. */
const brief = (description: string): string => description.replace(/(?:;| \().*/, '')

const optionWords = ({ options }: Context): Candidate[] =>
  options.flatMap(({ names, description }) => names.map((word) => ({ word, description })))

/** A function for bash and zsh. Given a path, or a path and an option that takes a value, it sets the candidates. */
function lookupFunction(contexts: readonly Context[], show: (candidate: Candidate) => string): string {
  const list = (candidates: readonly Candidate[]): string => `(${candidates.map(show).map(quote).join(' ')})`
  const branches = contexts.flatMap((context) => [
    `${quote(context.path)}) items=${list(context.words)} flags=${list(optionWords(context))} files=${Number(context.takesPath)} names=${Number(context.takesNames)}`,
    ...context.options.flatMap(({ names, values }) => {
      if (values === null) return []
      const words = typeof values === 'string' ? [] : values.map((word) => ({ word, description: '' }))
      const patterns = names.map((name) => quote(`${context.path} ${name}`)).join('|')
      return `${patterns}) items=${list(words)} flags=() files=${Number(values === 'path')} names=${Number(values === 'names')}`
    }),
  ])
  return `_base_kv_lookup() {
  case $1 in
${branches.map((branch) => `    ${branch} ;;`).join('\n')}
    *) return 1 ;;
  esac
}`
}

/** For bash and zsh. Sets the candidates for the word after `typed`. */
const RESOLVE = `local context=base-kv option= word files=0 names=0
  local -a items flags
  for word in "\${typed[@]}"; do
    if [[ -n $option ]]; then
      [[ $word == = ]] || option=
    elif [[ $word == -- ]]; then
      return 1
    elif _base_kv_lookup "$context $word"; then
      if [[ $word == -* ]]; then option=" $word"; else context="$context $word"; fi
    fi
  done
  _base_kv_lookup "$context$option"`

const bash = (contexts: readonly Context[]): string => `# bash completion for base-kv
${lookupFunction(contexts, ({ word }) => word)}

_base_kv() {
  local current=\${COMP_WORDS[COMP_CWORD]}
  local -a typed=("\${COMP_WORDS[@]:1:COMP_CWORD-1}")
  COMPREPLY=()
  ${RESOLVE}
  [[ $current == = ]] && current=
  if [[ $current == -* ]]; then
    items=("\${flags[@]}")
  elif ((files)); then
    compopt -o default 2> /dev/null
  elif ((names)); then
    # COMP_WORDS is also split at the colon of an address.
    local line=\${COMP_LINE:0:COMP_POINT}
    read -ra typed <<< "$line"
    [[ $line == *' ' ]] && typed+=('')
    while read -r word; do items+=("$word"); done < <(
      "\${typed[0]/#\\~/$HOME}" complete-names -- "\${typed[@]:1}" 2> /dev/null
    )
  fi
  for word in "\${items[@]}"; do
    [[ $word == "$current"* ]] && COMPREPLY+=("$word")
  done
  return 0
}

complete -F _base_kv base-kv
`

const zsh = (contexts: readonly Context[]): string => `#compdef base-kv
${lookupFunction(contexts, ({ word, description }) => (description ? `${word}:${brief(description)}` : word))}

_base-kv() {
  local -a typed=("\${(@)words[2,CURRENT-1]}")
  [[ $PREFIX == --*=* ]] && typed+=("\${PREFIX%%=*}") && compset -P 1 '*='
  ${RESOLVE.replace('== = ]]', "== '=' ]]")}
  if [[ $PREFIX == -* ]]; then
    _describe option flags
  elif ((files)); then
    _files
  else
    ((names)) && items=(\${(f)"$(\${words[1]/#\\~/$HOME} complete-names -- "\${typed[@]}" "$PREFIX" 2> /dev/null)"})
    _describe argument items
  fi
}

# The file is either loaded from fpath, as the body of this function, or sourced.
if [[ $funcstack[1] == _base-kv ]]; then _base-kv "$@"; else compdef _base-kv base-kv; fi
`

const FISH_NAMES = quote('(__base_kv_names)')

function fishValues(values: OptionCandidate['values']): string {
  if (values === null) return ''
  return values === 'path' ? ' -r -F' : ` -x -a ${values === 'names' ? FISH_NAMES : quote(values.join(' '))}`
}

function fish(contexts: readonly Context[]): string {
  const valued = new Set(
    contexts.flatMap(({ options }) => options.flatMap(({ names, values }) => (values ? names : []))),
  )
  const rules = contexts.flatMap(({ path, words, takesPath, takesNames, options }) =>
    [
      ...words.map(({ word, description }) => `-a ${word} -d ${quote(brief(description))}`),
      ...(takesPath ? ['-F'] : []),
      ...(takesNames ? [`-a ${FISH_NAMES}`] : []),
      ...options.map(({ names, description, values }) => {
        const flags = names.map((name) => name.replace(/^--/, '-l ').replace(/^-(?=\w$)/, '-s ')).join(' ')
        return `${flags}${fishValues(values)} -d ${quote(brief(description))}`
      }),
    ].map((rule) => `complete -c base-kv -n "__base_kv_at '${path}'" ${rule}`),
  )
  return `# fish completion for base-kv
function __base_kv_at
    set -l context base-kv
    set -l is_value false
    for word in (commandline -opc)[2..]
        if $is_value
            set is_value false
        else if contains -- $word ${[...valued].join(' ')}
            set is_value true
        else if contains -- "$context $word" ${contexts.map(({ path }) => quote(path)).join(' ')}
            set context "$context $word"
        end
    end
    test $context = $argv[1]
end

function __base_kv_names
    set -l typed (commandline -opc)
    set -l current (commandline -ct)
    set -l program (string replace -r '^~' $HOME -- $typed[1])
    type -q $program; and $program complete-names -- $typed[2..] "$current" 2> /dev/null
end

complete -c base-kv -f
${rules.join('\n')}
`
}
