package io.quorumfence.net;

import java.util.List;

/** How {@code qf} logs in to a host: with the operator's own ssh, its configuration and its agent. Pure. */
public final class SshCommand {
    /** The host keys of a cell's hosts, which {@code qf cell init} and {@code apply} put on each. */
    public static final String KNOWN_HOSTS = "/etc/quorumfence/known_hosts";

    /** The option replaces the site's list of files, so that list is asked for first. */
    private static final String SCRIPT = """
            known=$1 seconds=$2 login=$3 command=$4 address=$5
            set --
            if [ -n "$address" ]; then
                name=$(ssh -TG -- "$login" </dev/null | awk '{ is[$1] = $2 } END {
                    usual = is["port"] == 22 ? is["hostname"] : "[" is["hostname"] "]:" is["port"]
                    print is["hostkeyalias"] == "" ? usual : is["hostkeyalias"] }')
                set -- "-oHostName=$address" "-oHostKeyAlias=$name"
            fi
            if [ -r "$known" ]; then
                site=$(ssh -TG -- "$login" </dev/null | sed -n '/ none$/d; s/^globalknownhostsfile //p')
                set -- "$@" "-oGlobalKnownHostsFile=$site \\"$known\\""
            fi
            exec ssh -T -oBatchMode=yes "-oConnectTimeout=$seconds" -oLogLevel=ERROR "$@" -- "$login" "$command"
            """;

    private SshCommand() {}

    /** The same through another address of that host, which must show the host key that the login's name has. */
    public static List<String> at(String address, String knownHosts, String login, int connectSeconds, String command) {
        return List.of("sh", "-c", SCRIPT, "ssh", knownHosts, String.valueOf(connectSeconds), login, command, address);
    }
}
