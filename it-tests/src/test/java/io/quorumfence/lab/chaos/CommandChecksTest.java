package io.quorumfence.lab.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.chaos.Operation.Effect;
import io.quorumfence.lab.scenario.ScenarioRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The draw and the checks of the random libvirt commands, without a lab. */
class CommandChecksTest {
    private static final Domain HOME = vm("h1", "db", "edit1", true);
    private static final Domain MOVED = vm("h2", "db", "", false);

    private static Domain vm(String host, String name, String edit, boolean autostart) {
        return new Domain(host, name, name, name, Map.of("vda", name), edit, autostart, false);
    }

    private static Qemu qemu(Domain vm, String top, String base) {
        return new Qemu(vm, Set.of(top, base), Set.of(top));
    }

    private static Inventory running(Domain vm, Domain... stored) {
        return new Inventory(List.of(qemu(vm, "db", "base")), List.of(stored), List.of(), List.of());
    }

    private static OwnerIntent afterPlainMigration() {
        OwnerIntent intent = new OwnerIntent();
        intent.record(new Operation("start", Effect.START, "h1", HOME, ""), running(HOME), running(HOME, HOME));
        intent.record(
                new Operation("migrate", Effect.DEFINE, "h1", HOME, ""), running(HOME, HOME), running(MOVED, HOME));
        return intent;
    }

    @Test
    void anImageThatOneVmWritesMustNotBeOpenInAnother() {
        Qemu db = qemu(HOME, "db", "base");
        Domain web = vm("h2", "web", "", false);
        assertThat(db.conflict(qemu(web, "db", "base"))).get().asString().endsWith("writes too");
        assertThat(qemu(web, "web", "db").conflict(db)).get().asString().endsWith("as a backing file");
        assertThat(db.conflict(qemu(web, "web", "base"))).isEmpty();
        assertThat(new Qemu(HOME, db.opens(), Set.of()).conflict(qemu(web, "web", "db")))
                .as("arrived paused")
                .isPresent();
    }

    @Test
    void aSecondCopyConflictsUnlessItAwaitsAMigration() {
        Qemu db = qemu(HOME, "db", "base");
        assertThat(db.conflict(qemu(MOVED, "copy", "base"))).isPresent();
        Inventory arriving =
                new Inventory(List.of(db, new Qemu(MOVED, db.opens(), Set.of())), List.of(), List.of(), List.of());
        assertThat(arriving.conflict(true)).isEmpty();
        assertThat(arriving.conflict(false)).isPresent();
    }

    @Test
    void aDefinitionMayMoveButKeepsItsAutostartAndEdit() {
        OwnerIntent intent = afterPlainMigration();
        assertThat(intent.losses(running(MOVED, vm("h2", "db", "edit1", true)))).isEmpty();
        assertThat(intent.losses(running(MOVED, vm("h2", "db", "edit1", false))))
                .hasSize(1);
        assertThat(intent.losses(running(MOVED, vm("h2", "db", "", true)))).hasSize(1);
        assertThat(intent.losses(running(MOVED))).singleElement().asString().startsWith("no host has a definition");
    }

    @Test
    void aDefinitionThatItsOwnerRemovedIsNotLost() {
        OwnerIntent intent = afterPlainMigration();
        intent.record(new Operation("undefine", Effect.UNDEFINE, "h1", HOME, ""), running(MOVED, HOME), running(MOVED));
        assertThat(intent.losses(running(MOVED))).isEmpty();
    }

    @Test
    void settingsThatTheirOwnerRemovedFromAnotherHostAreNotLost() {
        OwnerIntent intent = afterPlainMigration();
        Inventory left = running(MOVED, MOVED);
        assertThat(intent.losses(left)).singleElement().asString().contains("autostart on");

        intent.record(new Operation("undefine", Effect.UNDEFINE, "h1", HOME, ""), running(MOVED, HOME, MOVED), left);

        assertThat(intent.losses(left)).isEmpty();
    }

    @Test
    void aDiskThatWasAttachedLaterDoesNotShowThatTheVmHasRun() {
        Domain two = new Domain("h1", "db", "db", "db", Map.of("vda", "db", "sda", "new"), "", false, false);
        Set<String> both = Set.of("db", "new");

        assertThat(new Qemu(two, both, Set.of("new")).hasArrivedPaused()).isTrue();
        assertThat(new Qemu(two, both, both).hasArrivedPaused()).isFalse();
    }

    @Test
    void aVmThatStopsUnaskedIsLost() {
        assertThat(afterPlainMigration().losses(new Inventory(List.of(), List.of(HOME), List.of(), List.of())))
                .singleElement()
                .asString()
                .contains("does not run");
    }

    @Test
    void theSeedAndTheHostsStateDecideTheCommands() {
        assertThat(draws(7))
                .isEqualTo(draws(7))
                .isNotEqualTo(draws(8))
                .extracting(Operation::kind)
                .contains("migrate-offline", "re-create", "linked-clone", "virt-clone", "virtnbdbackup", "blockcommit");
    }

    private static List<Operation> draws(long seed) {
        Inventory now = running(HOME, HOME, vm("h2", "web", "", false));
        return IntStream.range(0, 500)
                .mapToObj(n -> new OperationDraw(new RoundNames(seed), n, Map.of("h1", "a", "h2", "b"), now)
                        .any("", List.of(HOME)))
                .toList();
    }

    @Test
    void theRunnerReadsTheScenarioForARelease(@TempDir Path folder) throws IOException {
        Files.writeString(
                folder.resolve("scenario.yaml"), "version: 77855833\n" + new CommandCampaign(1, 3, 0).scenario());
        assertThat(ScenarioRunner.names(List.of(folder))).hasSize(1);
    }
}
