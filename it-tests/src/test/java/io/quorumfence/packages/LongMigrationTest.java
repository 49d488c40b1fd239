package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.cell.LiveCell;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.testkit.Nightly;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * One migration by the agent, with the TLS keys of a new cell, that sends more memory than GnuTLS encrypts per key.
 * {@code -Dqf.migration.gib} sets the amount. The result goes to it-tests/target/long-migration-SUITE.json.
 */
@Nightly
class LongMigrationTest {
    private static final long GIB = Long.getLong("qf.migration.gib", 140);

    /** The throttle stays at its first step, so that the agent has no reason to abort. */
    private static final String START = """
            cp /shared/busy.bin /srv/vms/db.raw
            truncate -s 1M /srv/vms/db.raw
            virsh setmaxmem db 160M --config
            virsh setmem db 160M --config
            virsh start db
            virsh qemu-monitor-command db --hmp migrate_set_parameter max-cpu-throttle 20""";

    /** What a coordinator posts for a drain, with limits under which the migration neither ends nor is given up. */
    private static final String ORDER = """
            cd /etc/quorumfence/tls; curl -sS --cacert ca.pem --cert coordinator.pem --key coordinator.key \
            --resolve kvm1:7443:192.0.2.11 -H 'Content-Type: application/json' https://kvm1:7443/v1/recovery/migrate \
            -d '{"vm": "%s", "destination": "kvm2", "transport": "TLS", "plane": "", "unsafe": true, \
            "limits": {"maxPauseMs": 1, "stallMs": 86400000}}' | grep '"accepted": *true'""";

    private static final String ROUNDS = "virsh qemu-monitor-command db --hmp xp /1wx 0x8000";

    @Test
    void survivesOnDebian12() throws IOException {
        migrate("bookworm");
    }

    @Test
    void survivesOnDebian13() throws IOException {
        migrate("trixie");
    }

    private static void migrate(String suite) throws IOException {
        try (SystemdCell cell = SystemdCell.bare("long-migration-" + suite, suite)) {
            cell.setUp(
                    SystemdCell.CURRENT,
                    SystemdCell.cellFile(3, 1).replace("mode: restart", "mode: restart, migrationTransport: tls"));
            SystemdHost source = cell.host(1);
            SystemdHost destination = cell.host(2);
            assemble(source.lab());
            source.define("db");
            source.run(START);
            source.await("qf recovery | grep -w db || qf explain vm db");
            source.await(ORDER.formatted(SystemdHost.uuidOf("db")));
            source.await("virsh domjobinfo db | grep 'Memory processed'");
            assertThat(source.run("virsh qemu-monitor-command db --hmp info migrate_parameters"))
                    .containsPattern("tls-creds: '?objlibvirt_migrate_tls0");

            LiveCell.await(() -> sentBytes(source) >= GIB << 30, Duration.ofHours(1), "the migration is too slow");
            source.run("virsh migrate-setmaxdowntime db 60000");
            source.await("journalctl -u quorumfence-agent | grep 'migrated VM db'");
            destination.await("virsh domstate db | grep running");
            destination.await("[ \"$(" + ROUNDS + ")\" != \"$(sleep 1; " + ROUNDS + ")\" ]");
            assertThat(source.run("tail -n 1 /var/log/libvirt/qemu/db.log; grep reason= /var/log/libvirt/qemu/db.log"))
                    .contains("reason=migrated")
                    .doesNotContain("reason=crashed");
            record(suite, destination);
        }
    }

    private static void assemble(Path lab) {
        Command.of("as", "--32", "-o", lab.resolve("busy.o"), SystemdHost.SCRIPTS.resolve("busy-guest.s"))
                .check("cannot assemble the guest");
        Command.of("ld", "-m", "elf_i386", "-Ttext", "0x7c00", "--oformat", "binary", lab.resolve("busy.o"))
                .with("-o", lab.resolve("shared/busy.bin"))
                .check("cannot link the guest");
    }

    /** Fails if the migration has ended. */
    private static long sentBytes(SystemdHost source) {
        return number(source.run("sleep 5; virsh domjobinfo --rawstats db"), "memory_processed");
    }

    private static long number(String statistics, String name) {
        return statistics
                .lines()
                .filter(line -> line.startsWith(name + ": "))
                .map(line -> Long.parseLong(line.substring(name.length() + 2)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("libvirt reports no " + name + ": " + statistics));
    }

    private static void record(String suite, SystemdHost destination) throws IOException {
        String job = destination.run("virsh domjobinfo --completed --rawstats db");
        assertThat(number(job, "memory_processed")).isGreaterThanOrEqualTo(GIB << 30);
        String packages = "dpkg-query -Wf '${Package} ${Version}, ' qemu-system-x86 libvirt0 'libgnutls30*'";
        JsonObject result = new JsonObject()
                .put("suite", suite)
                .put("packages", destination.run(packages).replaceAll("\\S+ , |, $", ""))
                .put("sentBytes", number(job, "memory_processed"))
                .put("elapsedMs", number(job, "time_elapsed"))
                .put("passes", number(job, "memory_iteration"))
                .put("downtimeMs", number(job, "downtime"));
        Files.writeString(
                Checkout.find().home().resolve("it-tests/target/long-migration-" + suite + ".json"),
                result.encode() + "\n");
    }
}
