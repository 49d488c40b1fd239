package io.quorumfence.coordinator.cli;

import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code qf generate-completion}: picocli's script for commands and options, then {@link NameCompletion}. */
@Command(
        name = "generate-completion",
        description = {
            "Prints the bash completion of commands, options, hosts and VMs. The package installs it.",
            "Without the package: source <(qf generate-completion)"
        })
final class CompletionScript extends Subcommand {
    /** The names come back quoted, and never pass through compgen -W, which would expand them. */
    private static final String NAMES = """

            function _complete_qf_names() {
              local name
              _complete_qf "$@"
              [[ ${#COMPREPLY[@]} -eq 0 && $COMP_CWORD -gt 1 && $2 != -* ]] || return 0
              while IFS= read -r name; do
                COMPREPLY+=("$name")
              done < <(QF_LINE=${COMP_LINE:0:COMP_POINT} QF_WORD=$2 "$1" complete-names 2>/dev/null </dev/null)
            }

            complete -F _complete_qf_names -o default qf
            """;

    @Override
    int run() {
        qf.out()
                .append(AutoComplete.bash("qf", spec.root().commandLine()))
                .append(NAMES)
                .flush();
        return Exit.OK;
    }
}
