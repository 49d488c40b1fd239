package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.host.ProgramRun;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.net.SshCommand;
import io.quorumfence.net.SshWays;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Runs the set-up commands' scripts over ssh. It tries a host's login, and then its address on each network. */
final class SshShell implements RemoteShell {
    private static final String AS_ROOT =
            "sh -c '[ $(id -u) = 0 ] || set -- sudo -nH; exec \"$@\" sh -es -- $SSH_CONNECTION'";
    /** What comes before it is the greeting of a login script. */
    private static final String MARKER = "quorumfence-output\n";

    private final Duration limit;
    private final List<String> launcher;
    private final SshWays ways = new SshWays();

    /** @param launcher the words before those of ssh */
    SshShell(Duration limit, List<String> launcher) {
        this.limit = limit;
        this.launcher = launcher;
    }

    @Override
    public String run(CellFile.Host host, String script) {
        ProgramRun ssh = ways.first(
                host.login(),
                host.addresses().values(),
                way -> attempt(host, way, script),
                run -> isRefused(run) ? run.err() : "");
        if (ssh.code() == 0 && ssh.out().contains(MARKER)) {
            return ssh.out().split(MARKER, 2)[1];
        }
        throw StartException.unavailable(host.id() + ": " + ssh.complaint()
                + (isRefused(ssh) ? " (`ssh " + host.login() + "` must work without a prompt)" : ""));
    }

    private static boolean isRefused(ProgramRun ssh) {
        return ssh.code() == 255 && !ssh.out().contains(MARKER);
    }

    /** The script goes by standard input, for it may hold keys. In braces, none of it runs unless all arrives. */
    private ProgramRun attempt(CellFile.Host host, String way, String script) {
        List<String> ssh =
                SshCommand.at(way, SshCommand.KNOWN_HOSTS, host.login(), way.equals(SshWays.LOGIN) ? 15 : 5, AS_ROOT);
        return ProgramRun.of(
                Stream.concat(launcher.stream(), ssh.stream()).toList(),
                "{\numask 022\nexport PATH=$PATH:/usr/sbin:/sbin LC_ALL=C.UTF-8\necho " + MARKER + script
                        + "\n} </dev/null\n",
                limit);
    }
}
