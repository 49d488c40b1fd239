package io.quorumfence.agent.admin.setup;

import io.quorumfence.agent.libvirt.MigrationRoute;
import io.quorumfence.model.message.Phrases;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Plans live migration over TLS: each host gets keys of its own, and trusts exactly the keys of the cell file's hosts.
 * Planning is pure.
 *
 * @param hosts also the new ones, and those that leave
 * @param recovery the section that the coordinators will have
 */
record MigrationSteps(CellFile cell, List<SurveyedHost> hosts, Settings recovery, boolean renewsKeys) {

    private static final String PROGRAM = "/usr/libexec/quorumfence/qf-migration";

    /** Adds this class's facts to the survey of a host. */
    static final String SURVEY = "[ ! -x " + PROGRAM + " ] || " + PROGRAM + " survey\n";

    private static final String LIBVIRT = MigrationRoute.KEYS + "/";
    private static final String QEMU = "/etc/pki/qemu/quorumfence/";

    /** libvirt reads at most 64 KiB of authorities. */
    private static final int HOSTS_MAX = 100;

    /** What other hosts know of one: a line of its files {@code identity} and {@code hosts}. */
    private record Identity(String host, String addresses, String libvirt, String qemu) {
        static List<Identity> in(SurveyedHost host, String fact) {
            return host.survey().values(fact).stream()
                    .map(line -> line.split(" ", -1))
                    .filter(words -> words.length == 4)
                    .map(words -> new Identity(words[0], words[1], words[2], words[3]))
                    .toList();
        }

        String line() {
            return String.join(" ", host, addresses, libvirt, qemu) + "\n";
        }
    }

    static boolean placesVms(Settings recovery) {
        return List.of("restart", "manual").contains(recovery.text("mode").toLowerCase(Locale.ROOT));
    }

    void plan(Plan plan) {
        boolean wanted =
                placesVms(recovery) && recovery.text("migrationTransport").equalsIgnoreCase("tls");
        List<SurveyedHost> members = hosts.stream()
                .filter(host -> wanted && cell.hosts().contains(host.host()))
                .toList();
        if (members.size() > HOSTS_MAX) {
            plan.note(
                    "Above " + HOSTS_MAX + " hosts, libvirt's TLS is left as it is; see docs/reference/migration.md.");
        } else if (members.stream().anyMatch(host -> has(host, "present"))
                || members.stream().allMatch(host -> foreign(host).isEmpty())) {
            setUp(members, plan);
        } else {
            members.forEach(host -> foreign(host).ifPresent(sign -> plan.note(host.name(), leftAlone(sign))));
        }
        for (SurveyedHost host : hosts) {
            if (has(host, "present") && !members.contains(host)) {
                plan.step(
                        "close libvirt's TLS port on " + host.name() + ", and delete its migration keys",
                        tools -> tools.run(host, PROGRAM + " disable"));
            }
        }
    }

    private void setUp(List<SurveyedHost> members, Plan plan) {
        List<SurveyedHost> able = members.stream()
                .filter(host -> has(host, "known") && foreign(host).isEmpty())
                .toList();
        // The steps that make keys add to it, before the steps that hand it out run.
        Map<String, Identity> trusted = new TreeMap<>();
        members.forEach(host -> kept(host, able).ifPresent(identity -> trusted.put(host.name(), identity)));
        List<SurveyedHost> keyless =
                able.stream().filter(host -> !trusted.containsKey(host.name())).toList();
        if (!keyless.isEmpty()) {
            plan.step("make keys for live migration on " + Phrases.list(keyless), tools -> {
                for (SurveyedHost host : keyless) {
                    trusted.put(host.name(), makeKeys(host, tools));
                }
            });
        }
        TlsPortAccess access = new TlsPortAccess(members);
        List<SurveyedHost> outdated = able.stream()
                .filter(host -> !keyless.isEmpty()
                        || !has(host, "listening")
                        || !access.isInForce(host)
                        || !Identity.in(host, "migration-host").equals(List.copyOf(trusted.values())))
                .toList();
        for (SurveyedHost host : outdated) {
            plan.step(
                    "restart libvirt on " + host.name() + " to accept migrations from the cell's hosts only",
                    tools -> tools.run(host, trusting(host, trusted.values(), access)));
        }
        for (SurveyedHost host : members) {
            foreign(host).ifPresent(sign -> plan.leave(host.name() + ": " + leftAlone(sign)));
            if (!host.isReachable() && !outdated.isEmpty()) {
                plan.leave(host.name() + " lacks the current migration keys; bring it back, and run qf cell apply");
            }
        }
    }

    /** A host that is off keeps the keys by which the others know it, unless they disagree. */
    private Optional<Identity> kept(SurveyedHost host, List<SurveyedHost> able) {
        if (host.isReachable()) {
            return Identity.in(host, "migration-identity").stream()
                    .filter(own -> !renewsKeys && own.host.equals(host.name()) && own.addresses.equals(addresses(host)))
                    .findFirst();
        }
        List<Identity> known = able.stream()
                .flatMap(other -> Identity.in(other, "migration-host").stream())
                .filter(identity -> identity.host.equals(host.name()))
                .distinct()
                .toList();
        return known.stream().filter(identity -> known.size() == 1).findFirst();
    }

    private static Identity makeKeys(SurveyedHost host, Plan.Tools tools) throws IOException {
        MigrationKeys libvirt = MigrationKeys.make(host.host(), "libvirt");
        MigrationKeys qemu = MigrationKeys.make(host.host(), "qemu");
        Identity identity = new Identity(host.name(), addresses(host), libvirt.authority(), qemu.authority());
        tools.run(
                host,
                "rm -f " + LIBVIRT + "identity\n" + installing(LIBVIRT, libvirt, host, tools)
                        + installing(QEMU, qemu, host, tools)
                        + Scripts.replace(LIBVIRT + "identity", "644", identity.line()));
        return identity;
    }

    /** libvirt starts only if it trusts its own certificate, so the authority comes first. */
    private static String installing(String directory, MigrationKeys keys, SurveyedHost host, Plan.Tools tools) {
        String file = directory + "trusted.pem";
        return Scripts.replace(
                        file,
                        "644",
                        MigrationKeys.pem(keys.authority()) + tools.shell().read(host.host(), file))
                + Scripts.replace(directory + "own.key", "600", keys.secret());
    }

    /** The list of hosts comes last, because it marks the step as done. */
    private static String trusting(SurveyedHost host, Collection<Identity> trusted, TlsPortAccess access) {
        return Scripts.replace(LIBVIRT + "trusted.pem", "644", bundle(host, trusted, Identity::libvirt))
                + Scripts.replace(QEMU + "trusted.pem", "644", bundle(host, trusted, Identity::qemu))
                + PROGRAM + " enable " + access.arguments(host) + "\n"
                + Scripts.replace(
                        LIBVIRT + "hosts",
                        "644",
                        trusted.stream().map(Identity::line).collect(Collectors.joining()));
    }

    /** libvirt and qemu look for their own issuer among the first 16 only. */
    private static String bundle(
            SurveyedHost host, Collection<Identity> trusted, Function<Identity, String> authority) {
        return trusted.stream()
                .sorted(Comparator.comparing(identity -> !identity.host.equals(host.name())))
                .map(authority.andThen(MigrationKeys::pem))
                .collect(Collectors.joining());
    }

    private static String addresses(SurveyedHost host) {
        return String.join(",", new TreeSet<>(host.host().addresses().values()));
    }

    private static boolean has(SurveyedHost host, String fact) {
        return host.survey().has("migration", fact);
    }

    private static Optional<String> foreign(SurveyedHost host) {
        return host.survey().values("migration-foreign").stream().findFirst();
    }

    private static String leftAlone(String sign) {
        return "libvirt's TLS is left as it is, because " + sign + "; see docs/reference/migration.md#your-own-set-up";
    }
}
