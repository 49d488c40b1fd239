package io.quorumfence.agent.admin.setup;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the renewal of certificates. The authority keeps its key and name, so old and new certificates accept each
 * other, and the hosts can follow in any order and at any time. A host is done when it has the authority's newest
 * certificate, which is copied last. Pure.
 */
record CertificateSteps(SurveyedCell state, ApplyOptions options, Instant now) {
    /** Well before the alert, which begins at 30 days. */
    private static final Duration AHEAD = Duration.ofDays(90);

    private static final String CA = "tls/ca.pem";
    private static final List<String> FILES = List.of(CA, "tls/host.pem", "tls/coordinator.pem");

    /** Returns the hosts whose services must restart for new certificates. */
    List<SurveyedHost> plan(Plan plan) {
        List<SurveyedHost> expiring =
                state.staying().stream().filter(this::expiresSoon).toList();
        expiring.forEach(host -> plan.differs(
                host.name(),
                "a certificate expires on "
                        + LocalDate.ofInstant(end(host, FILES).orElseThrow(), ZoneOffset.UTC)));
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            if (options.renewCertificates()) {
                plan.refuse("to renew certificates: " + obstacle.get());
            } else if (!expiring.isEmpty()) {
                plan.leave("To renew the certificates: " + obstacle.get() + ".");
            }
            return List.of();
        }
        List<SurveyedHost> behind =
                state.staying().stream().filter(this::isBehind).toList();
        behind.forEach(host -> plan.differs(host.name(), "certificates from before the last renewal"));
        boolean anew = options.renewCertificates()
                || !behind.containsAll(expiring)
                || authorityEnd().isBefore(now.plus(AHEAD));
        List<SurveyedHost> renewed = anew ? state.staying() : behind;
        if (anew) {
            plan.step(
                    "renew the authority's certificate in " + state.keys().directory(),
                    tools -> tools.keys().renewAuthority());
            plan.note("Clouds, browsers and Prometheus need the new ca.pem before their copy expires.");
        }
        for (SurveyedHost host : renewed) {
            Reachability.requireCurrentAgents(state, "a renewal of certificates", plan);
            plan.step(
                    "copy new certificates to " + host.name(),
                    tools -> tools.run(
                            host, restartsDue(host) + tools.keys().renewal(host.host(), host.isCoordinator())));
        }
        return renewed;
    }

    /** A script that comes before a change of the host's certificates. */
    static String restartsDue(SurveyedHost host) {
        return ConfigFile.restartDue("agent") + (host.isCoordinator() ? ConfigFile.restartDue("coordinator") : "");
    }

    static boolean hasOwnPaths(SurveyedHost host) {
        return !Settings.of(host.agent().get("security.tls").orElse(null))
                .differences(Settings.of(GeneratedFiles.tls("host")))
                .isEmpty();
    }

    private Optional<String> obstacle() {
        List<X509Certificate> ours = KeyState.certificates(state.keys().authority());
        if (ours.isEmpty()) {
            return Optional.of(state.keys().advice());
        }
        for (SurveyedHost host : state.staying()) {
            if (hasOwnPaths(host)) {
                return Optional.of(host.name() + " has its own paths in security.tls; renew these files yourself");
            }
            if (!KeyState.certificates(host.text(CA)).stream()
                    .allMatch(trusted ->
                            ours.stream().anyMatch(own -> own.getPublicKey().equals(trusted.getPublicKey())))) {
                return Optional.of(host.name() + " trusts an authority that is not in "
                        + state.keys().directory() + "; name the cell's key directory with --keys");
            }
        }
        return Optional.empty();
    }

    private boolean expiresSoon(SurveyedHost host) {
        return end(host, FILES).filter(end -> end.isBefore(now.plus(AHEAD))).isPresent();
    }

    private boolean isBehind(SurveyedHost host) {
        return end(host, List.of(CA))
                .filter(end -> end.isBefore(authorityEnd()))
                .isPresent();
    }

    private Instant authorityEnd() {
        return ends(state.keys().authority()).findFirst().orElseThrow();
    }

    private static Optional<Instant> end(SurveyedHost host, List<String> files) {
        return files.stream()
                .filter(file -> host.isCoordinator() || !file.contains("coordinator"))
                .flatMap(file -> ends(host.text(file)).limit(1))
                .min(Instant::compareTo);
    }

    private static Stream<Instant> ends(String pem) {
        return KeyState.certificates(pem).stream().map(one -> one.getNotAfter().toInstant());
    }
}
