package io.quorumfence.agent.admin.setup;

import io.quorumfence.model.message.Phrases;
import io.quorumfence.net.SshCommand;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the file with all hosts' ssh host keys, with which {@code qf} logs in from any host to any other. Each key
 * comes from its own host, over a connection that the operator's ssh has verified. Pure.
 */
record KnownHostsSteps(List<SurveyedHost> hosts) {
    static final String NAME = "known_hosts";

    private static final int SSH_PORT = 22;
    private static final String HEADER = "# The ssh host keys that qf accepts. qf cell apply writes this file.\n";

    void plan(Plan plan) {
        String text = hosts.stream().flatMap(this::lines).collect(Collectors.joining("", HEADER, ""));
        List<SurveyedHost> behind = hosts.stream()
                .filter(host -> host.isReachable() && !host.text(NAME).equals(text))
                .toList();
        if (!behind.isEmpty()) {
            plan.step(
                    "give qf the cell's ssh host keys on " + Phrases.list(behind),
                    tools -> behind.forEach(
                            host -> tools.run(host, Scripts.replace(SshCommand.KNOWN_HOSTS, "644", text))));
        }
    }

    /** A host that is down keeps the lines that it had. */
    private Stream<String> lines(SurveyedHost host) {
        String end = " " + host.name();
        if (!host.isReachable()) {
            return hosts.stream()
                    .flatMap(other -> other.text(NAME).lines())
                    .filter(line -> line.endsWith(end))
                    .distinct()
                    .map(line -> line + "\n");
        }
        int port = host.survey().sshPort();
        String names = Stream.concat(
                        Stream.of(host.name(), machine(host.host().login())),
                        host.host().addresses().values().stream().sorted())
                .filter(name -> name.matches("[\\w.:-]+"))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .map(name -> port == SSH_PORT ? name : "[" + name + "]:" + port)
                .collect(Collectors.joining(","));
        return host.survey().values("hostkey").stream().distinct().map(key -> names + " " + key + end + "\n");
    }

    /** A login is {@code USER@MACHINE} or {@code ssh://USER@MACHINE:PORT}. */
    private static String machine(String login) {
        String place =
                login.startsWith("ssh://") ? login.substring("ssh://".length()).replaceFirst("(:\\d+)?/?$", "") : login;
        return place.substring(place.lastIndexOf('@') + 1).replaceAll("[\\[\\]]", "");
    }
}
