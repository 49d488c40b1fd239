package io.quorumfence.lab.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.config.Profile;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The live page in Chromium while a host with a real agent loses its power. */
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

    private static LabPlan plan(Map<String, Object> settings, List<String> vms) {
        return new LabPlan(
                Labs.freshId(),
                3,
                LabPlan.directories(3),
                Profile.FAST,
                settings,
                Map.of(),
                1,
                vms,
                "cycle",
                Duration.ofSeconds(1),
                true);
    }

    @Test
    void followsTheFailoverOfARealVm() throws Exception {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        LabPlan plan = plan(Map.of(), List.of("v1")).recovering(LabPlan.RESTART);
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

    @Test
    void startsAndStopsRealVms() throws Exception {
        Facility.LAB.require();
        Facility.BRIDGES.require();
        LabPlan plan = plan(Map.of(), List.of()).recovering(LabPlan.RESTART);
        try (LiveCell cell = LiveCell.boot(plan, Checkout.find(), new Timeline(), line -> {})) {
            cell.awaitJoined();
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
            Runnable bothRun = () -> {
                run(cell, "h2", "virsh domstate shop | grep running");
                run(cell, "h1", "virsh domstate twin | grep running; virsh dominfo twin | grep '49152 KiB'");
            };
            Runnable bothAreOff = () -> {
                run(cell, "h2", "virsh domstate --reason shop | grep 'shut off (shutdown)'");
                run(cell, "h1", "virsh domstate --reason twin | grep 'shut off (destroyed)'");
            };
            BrowserScript.run("vm-power.js", address(cell), Map.of("both run", bothRun, "both are off", bothAreOff));
        }
    }

    private static void run(LiveCell cell, String host, String script) {
        cell.lab().shell(host, script, false).within(Duration.ofMinutes(1)).check("a script failed on " + host);
    }

    @Test
    void showsWhatShadowModeWouldHaveDone() throws Exception {
        LabPlan plan = plan(Map.of("mode", "shadow"), List.of("v1"));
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
        return Map.of("QF_COORDINATOR", cell.ground().coordinator(1).toString());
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
