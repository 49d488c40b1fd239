package io.quorumfence.lab.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.Profile;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.LabPlan;
import io.quorumfence.lab.ground.Labs;
import io.quorumfence.lab.loop.LoopCell;
import io.quorumfence.lab.watch.Timeline;
import io.quorumfence.testkit.BrowserScript;
import io.quorumfence.testkit.Facility;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The live page in Chromium on cells with real agents and VMs. */
@EnabledIfSystemProperty(named = "qf.test.tier", matches = "nightly")
class LivePageLabTest {
    @BeforeEach
    void runTheClassesUnderTest() {
        BrowserScript.requireBrowser();
        System.setProperty(
                "qf.classpath", System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
    }

    @AfterEach
    void forget() {
        System.clearProperty("qf.classpath");
    }

    private static LabPlan plan(Map<String, Object> settings, List<String> vms, int coordinators) {
        return new LabPlan(
                Labs.freshId(),
                3,
                LabPlan.directories(3),
                Profile.FAST,
                settings,
                Map.of(),
                coordinators,
                vms,
                "cycle",
                Duration.ofSeconds(1),
                true);
    }

    @Test
    void followsTheFailoverOfARealVm() throws Exception {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        LabPlan plan = plan(Map.of(), List.of("v1"), 1).recovering(LabPlan.RESTART);
        try (LiveCell cell = LiveCell.boot(plan, Checkout.find(), new Timeline(), line -> {})) {
            cell.awaitJoined();
            cell.startFirst(Map.of("v1", "h1"));
            BrowserScript.run(
                    "failover.js",
                    address(cell),
                    Map.of(
                            "ask too early",
                            () -> ask(cell),
                            "power loss",
                            () -> cell.ground().powerOff("h1")));
        }
    }

    /** The scripts share one cell, which takes longer to boot than most of them to run. */
    @Test
    void followsAnOperatorsRequestsAndSaysWhatIsWrong() throws Exception {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        LabPlan plan = plan(Map.of(), List.of(), 2)
                .with(Map.of("mode", "restart", "returnVms", "maintenance"), Set.of(LabPlan.Option.TOKENS));
        try (LiveCell cell = LiveCell.boot(plan, Checkout.find(), new Timeline(), line -> {})) {
            cell.awaitJoined();
            startAndStop(cell);
            drainAndMigrate(cell);
            disableAndStall(cell);
        }
    }

    private static void startAndStop(LiveCell cell) throws Exception {
        run(cell, "h1", """
                as --32 -o /tmp/guest.o "$(dirname "$(command -v small-vm.sh)")/button-guest.s"
                ld -m elf_i386 -Ttext 0x7c00 --oformat binary -o /qf/vm/shop.img /tmp/guest.o
                truncate -s 1M /qf/vm/shop.img
                small-vm.sh shop fe000000-0000-4000-8000-000000000001 /qf/vm/shop.img |
                    sed 's/qcow2/raw/; s,</os>,&<features><acpi/></features>,' >/tmp/vm.xml
                virsh define /tmp/vm.xml
                """);
        run(cell, "h1", "bare-xml.sh twin 2 >/tmp/vm.xml; virsh define /tmp/vm.xml");
        run(cell, "h2", "bare-xml.sh twin 2 | sed 's/>32</>48</' >/tmp/vm.xml; virsh define /tmp/vm.xml");
        run(cell, "h3", "bare-xml.sh scratch 3 >/tmp/vm.xml; virsh create /tmp/vm.xml");
        Runnable bothRun = () -> {
            run(cell, "h2", "virsh domstate shop | grep running");
            run(cell, "h1", "virsh domstate twin | grep running; virsh dominfo twin | grep '49152 KiB'");
        };
        Runnable allAreOff = () -> {
            run(cell, "h2", "virsh domstate --reason shop | grep 'shut off (shutdown)'");
            run(cell, "h1", "virsh domstate --reason twin | grep 'shut off (destroyed)'");
            run(cell, "h3", "test -z \"$(virsh list --all --name | grep scratch)\"");
        };
        BrowserScript.run("vm-power.js", address(cell), Map.of("both run", bothRun, "all are off", allAreOff));
    }

    private static void drainAndMigrate(LiveCell cell) throws Exception {
        run(cell, "h1", "for n in 1 2; do bare-xml.sh web$n 1$n >/tmp/vm.xml; virsh define /tmp/vm.xml; done");
        Runnable refuseMigrations = () -> run(cell, "h3", """
                nft add table inet page
                nft add chain inet page input '{ type filter hook input priority 0; }'
                nft add rule inet page input tcp dport 49152-49215 reject with tcp reset
                """);
        BrowserScript.run(
                "drain.js",
                address(cell),
                Map.of(
                        "h1 is empty",
                        () -> run(cell, "h1", "test -z \"$(virsh list --name)\""),
                        "web1 is on h1",
                        () -> run(cell, "h1", "virsh domstate web1 | grep running"),
                        "h3 refuses migrations",
                        refuseMigrations,
                        "qf stops web2 through the other coordinator",
                        () -> cell.lab()
                                .managementServer()
                                .qfOn(2)
                                .with("vm", "stop", "web2", "--why", "from the command line")
                                .within(Duration.ofMinutes(1))
                                .check("cannot stop web2")));
    }

    private static void disableAndStall(LiveCell cell) throws Exception {
        Runnable stall = () -> List.of("h2", "h3")
                .forEach(host -> cell.plan()
                        .storages()
                        .forEach(storage ->
                                cell.lab().box(host).faults(storage.id()).hang(false, "")));
        BrowserScript.run(
                "banners.js",
                address(cell),
                Map.of(
                        "disable",
                        () -> run(cell, "h2", "qf-agent cell disable --by ann"),
                        "enable",
                        // h1 is off and cannot confirm, so the exit code says nothing.
                        () -> run(cell, "h2", "qf-agent cell enable | grep 'ENABLED  *h3'"),
                        "power loss",
                        () -> cell.ground().powerOff("h1"),
                        "stall",
                        stall));
    }

    private static void run(LiveCell cell, String host, String script) {
        cell.lab().shell(host, script, false).within(Duration.ofMinutes(1)).check("a script failed on " + host);
    }

    @Test
    void showsWhatShadowModeWouldHaveDone() throws Exception {
        LabPlan plan = plan(Map.of("mode", "shadow"), List.of("v1"), 1);
        try (LiveCell cell = LiveCell.on(LoopCell.boot(plan, Checkout.find(), line -> {}), new Timeline())) {
            cell.awaitJoined();
            cell.ground().startVm("v1", "h1");
            BrowserScript.run(
                    "shadow.js",
                    address(cell),
                    Map.of("power loss", () -> cell.ground().powerOff("h1")));
        }
    }

    private static Map<String, String> address(LiveCell cell) {
        return Map.of(
                "QF_COORDINATOR",
                cell.ground().coordinator(1).toString(),
                "OPERATE_TOKEN",
                cell.ground().token(Role.OPERATE).orElse(""));
    }

    private static void ask(LiveCell cell) {
        String body = JsonObject.of(
                        "vm", cell.plan().uuidOf("v1"), "lastHost", "h1", "destination", "h2", "wait", "20s")
                .encode();
        HttpRequest request = HttpRequest.newBuilder(
                        cell.ground().coordinator(1).resolve("/v1/start-requests"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .sendAsync(request, HttpResponse.BodyHandlers.ofString())
                        .join()
                        .body())
                .contains("host-alive");
    }
}
