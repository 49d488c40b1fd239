package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.coordinator.fake.Rig;
import io.quorumfence.coordinator.fake.Waits;
import io.quorumfence.model.VmId;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fence requests and the names of hosts and VMs, from the command line to a real coordinator. */
class FenceRequestTest {
    private static final VmId VM = VmId.of("6b1f6b0e-6f0e-4c56-9f0e-1d0a5b7a1c11");

    private final QfRun qf = new QfRun();
    private Rig rig;

    @BeforeEach
    void start(@TempDir Path directory) {
        rig = new Rig(directory);
        rig.cell.run("h1", VM);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void followsAHostFromRunningToProvenAndBack() {
        assertThat(run("fence-request h1 --request-id f --wait 20s")).isEqualTo(Exit.REFUSED);
        rig.cell.agents().forEach(agent -> assertThat(agent.received).allMatch(call -> call.startsWith("GET")));
        rig.cell.powerLoss("h1");
        assertThat(run("fence-request h1 --request-id f")).isEqualTo(Exit.PENDING);
        rig.cell.provenByTime("h1", "h2");

        assertThat(run("fence-request --host H1 --request-id f --wait 20s")).isZero();
        assertThat(qf.out).contains("ALLOW (time, vms gone)", "not every libvirt hook enforces");
        assertThat(rig.get("/v1/fence-requests/f").body()).contains("\"round\":2", "ALLOW");
        assertThat(rig.cell.record().permits()).isEmpty();
        assertThat(run("fence-request h2 --request-id f")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("request-id-conflict");

        rig.cell.agent("h1").listen();
        Waits.until(
                "the ALLOW is withdrawn", () -> rig.get("/v1/fence-requests/f").statusCode() == 409);
        rig.restart();
        run("decisions");
        assertThat(qf.out).contains("ALLOW time  host h1  fence request f", "REFUSE host-alive");
    }

    @Test
    void aRunningHostAnswersForAVmUnderEveryName() {
        rig.cell.agents().forEach(agent -> agent.pages.put("/v1/hook", new JsonObject().put("enforces", true)));
        assertThat(run("fence-request h1 --wait 20s --vm 6B1F6B0E6F0E4C569F0E1D0A5B7A1C11"))
                .isEqualTo(Exit.REFUSED);
        rig.cell.agent("h1").vms().clear();

        assertThat(run("fence-request h1 --wait 20s --vm vm-1")).isZero();
        assertThat(qf.out)
                .contains("host-says, vm absent", "VM vm-1 is proven not to run", "hooks enforce a single start");
        assertThat(run("start-request --vm vm-1 --last-host H1 --destination h2 --wait 20s"))
                .isZero();
        assertThat(run("fence-request h1 --wait 20s --vm vm-1")).isEqualTo(Exit.REFUSED);
        assertThat(qf.out).contains("permit-exists");
    }

    @Test
    void ambiguousAndUnknownNamesAreRefused() {
        rig.cell.run("h2", new VmId(new UUID(1, 2)));
        assertThat(run("fence-request h9 --wait 20s")).isEqualTo(Exit.REFUSED);
        assertThat(qf.out).contains("unknown-host");
        assertThat(run("fence-request h1 --vm vm-1")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("ambiguous", VM.toString());
        assertThat(run("host show 127.0.0.1")).isEqualTo(Exit.USAGE);
        assertThat(qf.err).contains("h1, h2 and h3");
    }

    private int run(String line) {
        return qf.run(Map.of("QF_COORDINATOR", rig.url()), line.split(" "));
    }
}
