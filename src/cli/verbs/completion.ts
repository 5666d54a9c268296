// `gofka completion`.

import { verb } from "../frame/verb.ts";
import { usageError } from "../frame/errors.ts";
import { notOneOf } from "../options.ts";

/** Each script passes the words before the cursor to `gofka __complete`. */
const scripts: Readonly<Record<string, string>> = {
  // Bash also splits words at : and =, and replaces only the part after them.
  bash: `_gofka() {
  local line="\${COMP_LINE:0:COMP_POINT}" behind="\${COMP_WORDS[COMP_CWORD]}" words typed word
  read -ra words <<< "$line"
  case "$line" in *[[:space:]]) words+=("") ;; esac
  typed="\${words[\${#words[@]}-1]}"
  case "$behind" in :|=) behind="" ;; esac
  COMPREPLY=()
  while IFS= read -r word; do
    if [ "$word" = ":files" ]; then
      compopt -o filenames 2>/dev/null
      while IFS= read -r word; do COMPREPLY+=("$word"); done < <(compgen -f -- "$behind")
      return
    fi
    COMPREPLY+=("\${word#"\${typed%"$behind"}"}")
  done < <(gofka __complete "\${words[@]:1}" 2>/dev/null)
}
complete -F _gofka gofka
`,
  zsh: `#compdef gofka
_gofka() {
  local -a found
  found=("\${(@f)$(gofka __complete "\${(@)words[2,CURRENT]}" 2>/dev/null)}")
  if [[ "$found[1]" == ":files" ]]; then
    _files
  elif [[ -n "$found[1]" ]]; then
    compadd -a found
  fi
}
compdef _gofka gofka
`,
  fish: `function __gofka_complete
  set -l words (commandline -opc) (commandline -ct)
  set -l found (gofka __complete $words[2..-1] 2>/dev/null)
  if test "$found[1]" = ":files"
    __fish_complete_path (commandline -ct)
  else
    printf '%s\\n' $found
  end
end
complete -c gofka -f -a '(__gofka_complete)'
`,
};

export const command = verb({
  description: "print a shell completion script",
  takes: "SHELL",
  isLocal: true,
  details: `SHELL is bash, zsh or fish. Completes commands, options, topics and groups. To install it:

  bash  echo 'source <(gofka completion bash)' >> ~/.bashrc
  zsh   echo 'source <(gofka completion zsh)' >> ~/.zshrc        (after compinit)
  fish  gofka completion fish > ~/.config/fish/completions/gofka.fish`,
  async run({ args, terminal }) {
    const [shell = ""] = args.words;
    const script = Object.hasOwn(scripts, shell) ? scripts[shell] : undefined;
    if (script === undefined) {
      throw usageError(notOneOf("SHELL", Object.keys(scripts), shell));
    }
    terminal.write(script);
  },
});
