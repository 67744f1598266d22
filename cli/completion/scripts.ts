/**
 * The completion script of each shell. It passes the words before the cursor, one on a line, and the word at the cursor in the
 * environment, and reads the answer of candidates.ts. Users keep copies of these scripts, so the variables and the answer must not change.
 */

/** It uses only features of bash 3.2, the version of macOS. `compopt` is newer, and optional. */
const bash = `# Completion of caudal. In ~/.bashrc: eval "$(caudal completion bash)"
_caudal() {
  local line=\${COMP_LINE:0:COMP_POINT} word= kind name rest flag
  local -a words
  # COMP_WORDS is also split at = and :.
  IFS=$' \\t\\n' read -r -a words <<<"$line"
  if [[ $line != *[[:space:]] ]]; then
    word=\${words[\${#words[@]}-1]}
    words=("\${words[@]:0:\${#words[@]}-1}")
  fi
  COMPREPLY=()
  {
    read -r kind
    while IFS=$'\\t' read -r name rest; do
      if [[ $name == "$2"* ]]; then COMPREPLY+=("$name"); fi
    done
  } < <(CAUDAL_COMPLETE_BEFORE=$(printf '%s\\n' "\${words[@]}") CAUDAL_COMPLETE_WORD=$word \\
    "\${1/#\\~/$HOME}" completion bash 2>/dev/null)
  case $kind in
    files) flag=-f ;;
    folders) flag=-d ;;
    *) return 0 ;;
  esac
  compopt -o filenames 2>/dev/null
  while IFS= read -r name; do COMPREPLY+=("$name"); done < <(compgen "$flag" -- "$2")
}
complete -F _caudal caudal
`;

const zsh = `#compdef caudal
# Completion of caudal. In ~/.zshrc, after compinit: eval "$(caudal completion zsh)"
_caudal() {
  local -a answer candidates
  answer=("\${(@f)$(CAUDAL_COMPLETE_BEFORE=\${(F)words[1,CURRENT-1]} CAUDAL_COMPLETE_WORD=$PREFIX \\
    \${~words[1]} completion zsh 2>/dev/null)}")
  compset -P 1 '--*='
  case $answer[1] in
    files) _files ;;
    folders) _files -/ ;;
    *)
      candidates=(\${\${\${answer[2,-1]}%$'\\t'}/$'\\t'/:})
      _describe caudal candidates
      ;;
  esac
}
# As the file _caudal in $fpath, this script is the body of the function.
if [[ $funcstack[1] == _caudal ]]; then _caudal "$@"; else compdef _caudal caudal; fi
`;

const fish = `# Completion of caudal: caudal completion fish > ~/.config/fish/completions/caudal.fish
function __caudal_complete
    set -l words (commandline -opc)
    set -l word (commandline -ct)
    set -l before (string join \\n -- $words | string collect)
    set -l program (string replace -r '^~' -- $HOME $words[1])
    set -l answer (env CAUDAL_COMPLETE_BEFORE="$before" CAUDAL_COMPLETE_WORD="$word" $program completion fish 2>/dev/null)
    set -l option (string match -r -- '^--[^=]*=' "$word")
    set -l value (string replace -r -- '^--[^=]*=' '' "$word")
    set -l candidates $answer[2..-1]
    switch "$answer[1]"
        case files
            set candidates (__fish_complete_path "$value")
        case folders
            set candidates (__fish_complete_directories "$value")
    end
    string join \\n -- "$option"$candidates
end
complete -c caudal -f -a '(__caudal_complete)'
`;

export const scripts: Readonly<Record<'bash' | 'zsh' | 'fish', string>> = { bash, zsh, fish };
