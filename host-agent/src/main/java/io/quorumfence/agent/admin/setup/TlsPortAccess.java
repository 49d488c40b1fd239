package io.quorumfence.agent.admin.setup;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans where libvirt's TLS port listens and whom it admits, so that only members can migrate VMs to it. Pure. */
record TlsPortAccess(List<SurveyedHost> members) {
    private static final String IN_FORCE = "migration-access";
    private static final String SOURCE = "migration-source";

    /**
     * Prints the addresses from which the host connects to the others. The kernel chooses them, and does not choose
     * the cell file's if that is a secondary address, or lies on a loopback device.
     */
    static String survey(CellFile cell, CellFile.Host host) {
        return cell.hosts().stream()
                .filter(other -> !other.equals(host))
                .flatMap(other -> other.addresses().values().stream())
                .map(address -> " " + Scripts.quoted(address))
                .collect(Collectors.joining(
                        "",
                        "for peer in",
                        "; do ip -o route get \"$peer\" 2>/dev/null || true; done |\n"
                                + "sed -n 's/.* src \\([0-9a-f.:]*\\).*/" + SOURCE + " \\1/p' | sort -u\n"));
    }

    static boolean isRestricted(HostSurvey survey) {
        return !survey.values(IN_FORCE).isEmpty();
    }

    boolean isInForce(SurveyedHost host) {
        return host.survey().has(IN_FORCE, words(host).collect(Collectors.joining(" ")));
    }

    /** For {@code qf-migration enable}. */
    String arguments(SurveyedHost host) {
        return words(host).map(Scripts::quoted).collect(Collectors.joining(" "));
    }

    private Stream<String> words(SurveyedHost host) {
        return Stream.concat(
                Stream.of(String.join(",", new TreeSet<>(host.host().addresses().values()))),
                members.stream()
                        .sorted(Comparator.comparing(SurveyedHost::name))
                        .map(member -> member.name() + "=" + String.join(",", sources(member))));
    }

    /** A host that is off keeps the addresses that the others accept from it. */
    private Set<String> sources(SurveyedHost member) {
        Set<String> sources = new TreeSet<>(member.host().addresses().values());
        sources.addAll(member.survey().values(SOURCE));
        if (!member.isReachable()) {
            String prefix = member.name() + "=";
            members.stream()
                    .flatMap(other -> other.survey().values(IN_FORCE).stream())
                    .flatMap(line -> Stream.of(line.split(" ")))
                    .filter(word -> word.startsWith(prefix))
                    .forEach(word -> sources.addAll(
                            List.of(word.substring(prefix.length()).split(","))));
        }
        return sources;
    }
}
