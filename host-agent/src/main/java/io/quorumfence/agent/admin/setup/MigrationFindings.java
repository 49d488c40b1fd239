package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.admin.doctor.Finding;
import io.quorumfence.agent.host.Parallel;
import io.quorumfence.agent.host.StartException;
import io.quorumfence.agent.libvirt.MigrationRoute;
import io.quorumfence.model.recovery.RecoveryCalls.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Connects from each host to the libvirt daemon of each other host, as a migration would. */
record MigrationFindings(CellFile cell, RemoteShell shell, Transport transport, String plane) {

    private static final String CHECK = "migration";

    /** Without the operator's ssh agent, which libvirt's daemon would not have either. */
    private static final String PROBE = """
            probe() {
                said=$(env -u SSH_AUTH_SOCK timeout 30 virsh -q -c "$2" hostname 2>&1) ||
                    printf 'failed:%s %s\\n' "$1" "$(printf %s "${said:-no answer in 30 s}" | tail -n 1)"
            }
            """;

    /** None unless Quorumfence places the cell's VMs. */
    static List<Finding> of(CellFile cell, List<CellFile.Host> coordinators, RemoteShell shell) {
        Settings recovery = cell.hosts().stream()
                .flatMap(host -> recovery(cell, host, shell).stream())
                .findFirst()
                .orElse(Settings.NONE);
        if (!MigrationSteps.placesVms(recovery)) {
            return List.of();
        }
        Transport transport = Stream.of(Transport.values())
                .filter(one -> one.name().equalsIgnoreCase(recovery.text("migrationTransport")))
                .findFirst()
                .orElse(Transport.SSH);
        MigrationFindings checks = new MigrationFindings(cell, shell, transport, recovery.text("migrationPlane"));
        List<Finding> findings = Parallel.map(cell.hosts(), checks::from).stream()
                .flatMap(List::stream)
                .distinct()
                .toList();
        List<Finding> all = new ArrayList<>(findings);
        if (findings.isEmpty()) {
            all.add(new Finding(
                    Finding.Level.OK, CHECK, "each host reaches libvirt on each other; guest memory is encrypted", ""));
        }
        checks.fasterNetwork().ifPresent(all::add);
        all.addAll(CpuFindings.of(cell, coordinators, shell));
        return all;
    }

    private Optional<Finding> fasterNetwork() {
        NetworkSpeeds speeds = NetworkSpeeds.of(cell, shell);
        String used = plane.isEmpty() ? cell.planes().get(0) : plane;
        return speeds.fasterThan(used)
                .map(faster -> new Finding(
                        Finding.Level.NOTE,
                        CHECK,
                        "VMs migrate on the network " + speeds.shown(used) + ", but " + speeds.shown(faster)
                                + " is faster",
                        "set recovery.migrationPlane: " + faster + " in the cell file and run qf cell apply"));
    }

    private static Optional<Settings> recovery(CellFile cell, CellFile.Host host, RemoteShell shell) {
        try {
            return Settings.parse(shell.read(host, GeneratedFiles.COORDINATOR)).stream()
                    .flatMap(file -> file.list("cells").stream())
                    .filter(entry -> cell.cell()
                            .value()
                            .equals(String.valueOf(entry.get("cell").orElse(""))))
                    .map(entry -> Settings.of(entry.get("recovery").orElse(null)))
                    .findFirst();
        } catch (StartException unreachable) {
            return Optional.empty();
        }
    }

    private List<Finding> from(CellFile.Host source) {
        try {
            HostSurvey survey = ask(source, MigrationSteps.SURVEY);
            List<String> trusted = survey.values("migration-host").stream()
                    .map(line -> line.split(" ", 2)[0])
                    .toList();
            MigrationRoute route = new MigrationRoute(transport, !trusted.isEmpty());
            List<Finding> findings = new ArrayList<>(unreached(source, route));
            trusted.stream()
                    .filter(name -> cell.hosts().stream()
                            .noneMatch(host -> host.id().value().equals(name)))
                    .forEach(name -> findings.add(warning(
                            "libvirt on " + source.id() + " still accepts " + name + ", which is not in the cell file",
                            "run qf cell apply")));
            if (survey.has("migration", "listening") && !TlsPortAccess.isRestricted(survey)) {
                findings.add(warning(
                        "libvirt's TLS port on " + source.id() + " is open to every network, also to guests",
                        "run qf cell apply"));
            }
            if (route.memory() != MigrationRoute.Memory.TLS) {
                findings.add(new Finding(
                        Finding.Level.NOTE,
                        CHECK,
                        route.memory() == MigrationRoute.Memory.PLAIN
                                ? "guest memory migrates unencrypted"
                                : "guest memory migrates through libvirt's connection, which is slow for large VMs",
                        "see docs/reference/migration.md"));
            }
            return findings;
        } catch (StartException e) {
            return List.of(warning("not checked from " + source.id(), "repeat this when that host answers"));
        }
    }

    private List<Finding> unreached(CellFile.Host source, MigrationRoute route) {
        List<CellFile.Host> others =
                cell.hosts().stream().filter(host -> !host.equals(source)).toList();
        HostSurvey tried = ask(
                source,
                others.stream()
                        .map(host -> "probe " + host.id() + " " + Scripts.quoted(route.uri(host.id(), address(host)))
                                + " &\n")
                        .collect(Collectors.joining("", PROBE, "wait\n")));
        return others.stream()
                .flatMap(host -> tried.values("failed:" + host.id()).stream()
                        .map(why -> warning(
                                "no VM can migrate from " + source.id() + " to " + host.id() + ": "
                                        + why.replaceFirst("^error: ", ""),
                                route.remedy())))
                .toList();
    }

    private String address(CellFile.Host host) {
        String address = host.addresses().getOrDefault(plane, cell.address(host));
        return address.contains(":") ? "[" + address + "]" : address;
    }

    private HostSurvey ask(CellFile.Host host, String script) {
        return new HostSurvey(host, shell.run(host, script).lines().toList());
    }

    private static Finding warning(String text, String remedy) {
        return new Finding(Finding.Level.WARN, CHECK, text, remedy);
    }
}
