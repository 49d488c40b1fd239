package io.quorumfence.agent.admin.setup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What is planned. PatchDayTest runs the steps on real libvirt. */
class MigrationStepsTest {

    private static final CellFile CELL = FakeCell.parse("cell.yaml", """
            cell: c
            hosts: [{host: h1, address: 192.0.2.1}, {host: h2, address: 192.0.2.2}, {host: h3, address: 192.0.2.3}]
            storages: [/srv/q]
            """);
    private static final Settings TLS = Settings.of(Map.of("mode", "restart", "migrationTransport", "tls"));

    private static SurveyedHost host(int number, String... facts) {
        List<String> all = new ArrayList<>(List.of(facts));
        all.add("migration known");
        return new SurveyedHost(new HostSurvey(CELL.host("h" + number), all), "");
    }

    private static SurveyedHost trusting(int number, int hosts) {
        String identity = " h%1$d 192.0.2.%1$d libvirt%1$d qemu%1$d";
        return host(
                number,
                Stream.concat(
                                Stream.of(
                                        "migration present",
                                        "migration listening",
                                        "migration-identity" + identity.formatted(number)),
                                IntStream.rangeClosed(1, hosts)
                                        .mapToObj(other -> "migration-host" + identity.formatted(other)))
                        .toArray(String[]::new));
    }

    private static SurveyedHost restricted(int number, int hosts) {
        return with(trusting(number, hosts), access(number, "192.0.2.3"));
    }

    private static SurveyedHost off(int number) {
        return new SurveyedHost(new HostSurvey(CELL.host("h" + number), List.of()), "no route");
    }

    private static Plan plan(Settings recovery, SurveyedHost... hosts) {
        Plan plan = new Plan();
        new MigrationSteps(CELL, List.of(hosts), recovery, false).plan(plan);
        return plan;
    }

    private static List<String> steps(Settings recovery, SurveyedHost... hosts) {
        return plan(recovery, hosts).steps().stream().map(Plan.Step::what).toList();
    }

    @Test
    void touchesLibvirtOnlyWhereRecoveryMigratesOverTls() {
        assertThat(steps(TLS, host(1), host(2), host(3))).hasSize(4);
        assertThat(steps(TLS.with("mode", "off"), host(1), host(2), host(3))).isEmpty();
        assertThat(steps(TLS.with("migrationTransport", null), host(1), host(2), host(3)))
                .isEmpty();
        assertThat(steps(Settings.NONE, trusting(1, 3), host(2)))
                .singleElement()
                .asString()
                .startsWith("close");
    }

    @Test
    void oneHostWithItsOwnTlsKeepsTheWholeCellAsItIs() {
        Plan plan = plan(TLS, host(1), host(2, "migration-foreign /etc/pki/CA/cacert.pem exists"), host(3));
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.notes()).singleElement().asString().contains("h2", "cacert.pem exists");
    }

    @Test
    void aHostThatIsOffStaysTrusted() {
        Plan plan = plan(TLS, restricted(1, 3), restricted(2, 3), off(3));
        assertThat(plan.steps()).isEmpty();
        assertThat(plan.leftOver()).isEmpty();
    }

    @Test
    void aRemovedHostIsWithdrawnWhereverItIsStillTrusted() {
        Plan plan = plan(TLS, restricted(1, 3), restricted(2, 4), off(3));
        assertThat(plan.steps())
                .singleElement()
                .extracting(Plan.Step::what)
                .asString()
                .contains("libvirt on h2");
        assertThat(plan.leftOver()).singleElement().asString().startsWith("h3 lacks");
    }

    @Test
    void onlyAReinstalledHostGetsNewKeysAndAllLearnThem() {
        assertThat(steps(TLS, host(1), trusting(2, 3), trusting(3, 3)))
                .hasSize(4)
                .startsWith("make keys for live migration on h1");
    }

    private static SurveyedHost with(SurveyedHost host, String... more) {
        List<String> facts = new ArrayList<>(host.survey().facts());
        facts.addAll(List.of(more));
        return new SurveyedHost(new HostSurvey(host.host(), facts), "");
    }

    private static String access(int number, String ofThird) {
        return "migration-access 192.0.2." + number + " h1=192.0.2.1 h2=192.0.2.2 h3=" + ofThird;
    }

    @Test
    void restrictsThePortOnceOnEachHost() {
        assertThat(steps(TLS, trusting(1, 3), restricted(2, 3), restricted(3, 3)))
                .singleElement()
                .asString()
                .contains("libvirt on h1");
    }

    @Test
    void acceptsTheAddressFromWhichAHostReallyConnectsAlsoWhileItIsOff() {
        SurveyedHost third = with(trusting(3, 3), "migration-source 192.0.2.103", access(3, "192.0.2.103,192.0.2.3"));
        SurveyedHost informed = with(trusting(1, 3), access(1, "192.0.2.103,192.0.2.3"));
        SurveyedHost uninformed = with(trusting(2, 3), access(2, "192.0.2.3"));
        for (SurveyedHost last : List.of(third, off(3))) {
            assertThat(steps(TLS, informed, uninformed, last))
                    .singleElement()
                    .asString()
                    .contains("libvirt on h2");
        }
    }

    @Test
    void theAuthoritiesOfAHundredHostsFitIntoWhatLibvirtReads() throws IOException {
        assertThat(100
                        * MigrationKeys.pem(MigrationKeys.make(CELL.host("h1"), "libvirt")
                                        .authority())
                                .length())
                .isLessThan(65_536);
    }
}
