package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.setup.AgentView.Standing;
import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.model.HostId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cell file and what its hosts have now, from which set-up commands plan their steps. All but {@link #of} is pure.
 *
 * @param hosts those of the cell file, in its order
 * @param leaving members that the cell file no longer has
 * @param reference the host whose view of the cell counts
 */
record SurveyedCell(
        CellFile file, List<SurveyedHost> hosts, List<SurveyedHost> leaving, KeyState keys, SurveyedHost reference) {
    /** Throws a {@link StartException} if no host belongs to the cell. */
    SurveyedCell(CellFile file, List<SurveyedHost> hosts, List<SurveyedHost> leaving, KeyState keys) {
        this(file, hosts, leaving, keys, newest(file, hosts));
    }

    /** Asks all hosts, and changes nothing. */
    static SurveyedCell of(CellFile file, KeyState keys, RemoteShell shell) {
        List<SurveyedHost> hosts = Parallel.map(file.hosts(), host -> SurveyedHost.of(host, file, shell));
        List<CellFile.Host> leaving = new SurveyedCell(file, hosts, List.of(), keys).missingFromFile();
        return new SurveyedCell(file, hosts, Parallel.map(leaving, host -> SurveyedHost.of(host, file, shell)), keys);
    }

    /** The members of the record that some agent.yaml or the record itself still counts, but the cell file does not. */
    List<CellFile.Host> missingFromFile() {
        Stream<String> configured = hosts.stream()
                .filter(this::isOurs)
                .flatMap(host -> host.agent().list("members").stream())
                .filter(member -> !isRemoved(member))
                .map(SurveyedCell::nameOf);
        List<String> counted = Stream.concat(
                        configured,
                        recorded().stream().filter(name -> standing(name).orElseThrow() != Standing.REMOVED))
                .toList();
        return recorded().stream()
                .filter(counted::contains)
                .filter(name -> hosts.stream().noneMatch(host -> host.name().equals(name)))
                .map(name -> new CellFile.Host(
                        new HostId(name),
                        file.options().removed().getOrDefault(new HostId(name), "root@" + name),
                        Map.of()))
                .toList();
    }

    /** Not through {@link Settings#text}, for which a host could be named like a duration. */
    static String nameOf(Settings entry) {
        return String.valueOf(entry.get("host").orElse(""));
    }

    static boolean isRemoved(Settings entry) {
        return entry.text("removed").equals("on");
    }

    /** Whether the machine's agent.yaml names this cell and this host. */
    boolean isOurs(SurveyedHost host) {
        return belongs(host, file);
    }

    private static boolean belongs(SurveyedHost host, CellFile file) {
        return nameOf(host.agent()).equals(host.name())
                && String.valueOf(host.agent().get("cell").orElse(""))
                        .equals(file.cell().value());
    }

    /** The host that knows the newest cell record; among equals, one that has joined. */
    private static SurveyedHost newest(CellFile file, List<SurveyedHost> hosts) {
        return hosts.stream()
                .filter(host -> belongs(host, file))
                .max(Comparator.<SurveyedHost, Boolean>comparing(
                                host -> host.view().filter(AgentView::joined).isPresent())
                        .thenComparing(host ->
                                host.view().map(AgentView::recordVersion).orElse(-1L))
                        .thenComparing(host -> !StorageSteps.isLeftBehind(host)))
                .orElseThrow(() -> new StartException("nothing was changed: " + whyNoMember(file, hosts)));
    }

    private static String whyNoMember(CellFile file, List<SurveyedHost> hosts) {
        List<String> failures = hosts.stream()
                .filter(host -> !host.isReachable())
                .map(SurveyedHost::failure)
                .toList();
        return failures.isEmpty()
                ? "no host has an agent.yaml of cell " + file.cell() + ". For a new cell, run qf cell init"
                : "ssh reaches no member of cell " + file.cell() + "; see docs/reference/setup.md#ssh-from-any-host\n  "
                        + String.join("\n  ", failures);
    }

    /** Empty if no agent tells the cell record. */
    Optional<AgentView> view() {
        return reference().view().filter(view -> !view.members().isEmpty());
    }

    /** All members in the order of their slots, by the record or else by an agent.yaml. */
    List<String> recorded() {
        return view().map(view ->
                        view.members().stream().map(AgentView.Member::host).toList())
                .orElseGet(() -> reference().agent().list("members").stream()
                        .map(SurveyedCell::nameOf)
                        .toList());
    }

    /** Empty for a host that the cell has never had. */
    Optional<Standing> standing(String name) {
        return view().isPresent()
                ? member(name).map(AgentView.Member::standing)
                : reference().agent().list("members").stream()
                        .filter(entry -> nameOf(entry).equals(name))
                        .findFirst()
                        .map(entry -> isRemoved(entry) ? Standing.REMOVED : Standing.MEMBER);
    }

    Optional<AgentView.Member> member(String name) {
        return view().flatMap(view -> view.member(name));
    }

    /** The hosts of the cell file that must be set up, for the first time or after their removal. */
    List<SurveyedHost> newcomers() {
        return hosts.stream().filter(this::isNewcomer).toList();
    }

    /** Its agent may join and arm at any moment, so the host is treated as a member. */
    boolean isJoining(SurveyedHost host) {
        return standing(host.name()).equals(Optional.of(Standing.EXPECTED)) && isOurs(host) && host.runs("agent");
    }

    boolean isNewcomer(SurveyedHost host) {
        return !isJoining(host)
                && standing(host.name())
                        .filter(standing -> standing == Standing.MEMBER || standing == Standing.LEAVING)
                        .isEmpty();
    }

    /** The members that stay and can be changed now. */
    List<SurveyedHost> staying() {
        return hosts.stream()
                .filter(host -> !isNewcomer(host) && host.survey().isConfigured())
                .toList();
    }

    /** The members that stay and cannot be asked. */
    List<SurveyedHost> unreachable() {
        return hosts.stream()
                .filter(host -> !isNewcomer(host) && !host.isReachable())
                .toList();
    }
}
