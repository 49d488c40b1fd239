package io.quorumfence.agent.admin.setup;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One command whose output {@code qf report} puts into its archive, which an operator sends with a bug report. Domain
 * XML, process lists, {@code systemctl status} and the logs of libvirt and the kernel are left out, because they show
 * passwords and command lines.
 *
 * @param codeMax the highest exit code with which the output is complete
 */
record ReportPart(String file, String command, int codeMax) {
    static final int BYTES_MAX = 4 << 20;
    private static final String LOG = "journalctl --utc -o short-iso-precise -n 20000 -u ";

    static final List<ReportPart> OF_HOST = List.of(
            new ReportPart("versions.txt", """
                    date -u; uptime; uname -srvm; grep PRETTY_NAME /etc/os-release
                    qf-agent --version; java -version 2>&1 | grep ' version "'
                    { dpkg-query -W || rpm -qa; } 2>/dev/null |
                        grep -E '^(quorumfence|libvirt|qemu|fence-agents|ceph|drbd|etcd|systemd)'
                    systemctl list-units --all --no-legend --plain 'quorumfence*'
                    """, 0),
            // While a member is down, etcd logs so much that it would displace the lines of the failover.
            new ReportPart("log.txt", LOG + "'quorumfence-[!e]*'", 0),
            new ReportPart("etcd-log.txt", LOG + "quorumfence-etcd", 0));

    static final List<ReportPart> OF_COORDINATOR = List.of(
            new ReportPart("status.json", "qf -o json status", 2),
            new ReportPart("vms.json", "qf -o json vms --stopped", 0),
            new ReportPart("events.json", "qf events", 0),
            new ReportPart("decisions.json", "qf -o json decisions --limit 1000", 0));

    /** Replaces each line of the files in its arguments; of a Ceph keyring's line, the value. */
    private static final String WITHOUT_SECRETS = """
            BEGIN {
                for (i = 1; i < ARGC; i++) while ((getline line < ARGV[i]) > 0) {
                    sub(/^[ \\t]*(key *= *)?/, "", line); sub(/[ \\t\\r]+$/, "", line)
                    if (length(line) >= %d && line !~ /^-----/) secrets[line]
                }
                ARGC = 1
            }
            {
                rest = $0
                for (secret in secrets) if (index(rest, secret)) {
                    for (done = ""; (at = index(rest, secret)) > 0; rest = substr(rest, at + length(secret)))
                        done = done substr(rest, 1, at - 1) "%s"
                    rest = done rest
                }
                print rest
            }""".formatted(Redaction.SECRET_MIN, Redaction.HIDDEN);

    static List<ReportPart> ofAgent(String journal) {
        String grep = "grep -ahF -e '\"kind\":\"event\"' -e '\"kind\":\"gap\"' -- " + Scripts.quoted(journal);
        return List.of(
                new ReportPart(
                        "journal.jsonl",
                        // There is no archive of decisions until the first file is deleted.
                        "%1$s/decisions/journal-*.jsonl 2>/dev/null; %1$s/journal-*.jsonl".formatted(grep),
                        1),
                new ReportPart("agent-status.json", "qf-agent report --agent-status", 0),
                new ReportPart("doctor.txt", "QF_DOCTOR_LOCAL=1 qf-agent doctor", 2));
    }

    /** Prints the end of the output, then a line with the exit code. The files' secrets do not leave the host. */
    String script(Set<String> secretFiles, Duration limit) {
        return """
                set --
                for file in %1$s*.key* %1$stls/*.key %1$s*token %1$sreceivers/*/* ~/.config/quorumfence/token %2$s; do
                    [ ! -f "$file" ] || set -- "$@" "$file"
                done
                { code=0; timeout -k 1 %3$s nice sh -c %4$s 2>&1 </dev/null || code=$?; printf '\\n%%s\\n' $code; } |
                    LC_ALL=C awk %5$s "$@" | tail -c %6$s
                """.formatted(
                        GeneratedFiles.ETC,
                        secretFiles.stream().map(Scripts::quoted).collect(Collectors.joining(" ")),
                        Math.max(1, limit.toSeconds()),
                        Scripts.quoted(command),
                        Scripts.quoted(WITHOUT_SECRETS),
                        BYTES_MAX);
    }
}
