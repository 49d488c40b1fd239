package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorumfence.model.HostId;
import io.quorumfence.model.recovery.Machine.Leftover;
import io.quorumfence.model.recovery.VmFailure.Abort;
import io.quorumfence.model.recovery.VmProfile.SavedMemory;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Concurrent edits of one entry, as release 0.5 wrote them and in the order in which it ranks them. */
class CatalogCodecTest {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final VmProfile PLAIN = VmProfile.plain("db", 4_096);

    private final Map<String, JsonNode> lines = new LinkedHashMap<>();
    private final Map<String, VmEntry> entries = new LinkedHashMap<>();

    @BeforeEach
    void read() throws Exception {
        try (InputStream in = getClass().getResourceAsStream("/released/entries.jsonl")) {
            for (String text : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                JsonNode line = Messages.parse(text.getBytes(StandardCharsets.UTF_8));
                lines.put(line.path("name").asText(), line);
                entries.put(line.path("name").asText(), Messages.readResponse(line.path("entry"), VmEntry.class));
            }
        }
        assertThat(entries).hasSize(17);
    }

    private VmEntry entry(String name) {
        return Objects.requireNonNull(entries.get(name));
    }

    private Machine machine(String name) {
        return Objects.requireNonNull(entry(name).machine());
    }

    @Test
    void writesEachEntryAsItWasRead() {
        lines.forEach((name, line) -> assertThat(Messages.tree(Messages.toMap(entry(name))))
                .hasToString(line.path("entry").toString()));
    }

    @Test
    void namesEachPartAsAnOlderAgentsReportDoes() {
        lines.forEach((name, line) -> assertThat(machine(name).parts())
                .map(part -> part.key().substring(part.need().length()))
                .isEqualTo(line.path("keys").valueStream().map(JsonNode::asText).toList()));
    }

    @Test
    void keepsTheSameOfTwoEditsAsAnOlderReplica() {
        List<VmEntry> ranked = List.copyOf(entries.values());
        for (int one = 0; one < ranked.size(); one++) {
            for (int other = 0; other < ranked.size(); other++) {
                Catalog catalog = new Catalog();
                catalog.merge(ranked.get(one));
                catalog.merge(ranked.get(other));
                assertThat(catalog.wanted()).containsExactly(ranked.get(Math.max(one, other)));
            }
        }
    }

    @Test
    void readsAProfilesSentences() {
        for (PlannedStop plan : PlannedStop.values()) {
            assertThat(entry(plan.name()).profile()).isEqualTo(plan.addedTo(PLAIN));
            assertThat(PlannedStop.of(entry(plan.name()))).contains(plan);
        }
        for (SavedMemory saved : SavedMemory.values()) {
            assertThat(entry(saved.name()).profile())
                    .returns(saved, VmProfile::savedMemory)
                    .returns("", VmProfile::pinned);
        }
        assertThat(entry("paused").profile())
                .returns(true, VmProfile::cameBackPaused)
                .returns(PlannedStop.RESTART, VmProfile::plannedStop)
                .returns(List.of("its lock stays"), VmProfile::warnings);
        assertThat(entry("pinned").profile().resumes()).isFalse();
    }

    @Test
    void readsWhoAbortedAMigrationAndWhetherTheDestinationIsToBlame() {
        assertThat(List.of("busy", "unready", "unreached", "cancelled"))
                .map(name -> entry(name).failures().get(0))
                .map(failure -> failure.abortedBy() + " " + failure.blamesDestination())
                .containsExactly("AGENT false", "AGENT true", "AGENT true", "OPERATOR false");
        assertThat(new VmFailure(H2, VmFailure.Kind.START, 1, Abort.AGENT.reason("no migration")).abort())
                .isEmpty();
    }

    @Test
    void readsADisksFactsApartFromItsIds() {
        Part disk = machine("facts").parts().get(0);
        assertThat(disk.ids()).containsExactly("drbd r0/0", "wwid 36001");
        assertThat(disk.facts())
                .isEqualTo(Map.of(
                        VolumeFact.SIZE, "512",
                        VolumeFact.CURRENT_REPLICAS, "h1,h3",
                        VolumeFact.NO_MIGRATION, "one Primary"));
    }

    @Test
    void readsAndSpellsEachRequirement() {
        List<String> required = List.of("pku", "vmx");
        List<Part> stating = machine("requirements").parts().stream()
                .filter(Part::isRequirement)
                .toList();
        assertThat(stating)
                .map(Part::requirement)
                .containsExactly(
                        new Requirement.HugeMemory(2_048, 1_024),
                        new Port(Port.Kind.CONSOLE, "0.0.0.0", 5_901),
                        new Requirement.Cpu(
                                "kvm", "x86_64", "q35", "/usr/bin/qemu", "Skylake", required, List.of("hle")),
                        new Requirement.Declared(VmPolicy.ofPlacement(List.of("shop"), null, null, null)),
                        new Requirement.Declared(VmPolicy.ofPlacement(null, List.of("web"), null, null)),
                        new Requirement.Declared(VmPolicy.ofPlacement(null, null, List.of(H2, H1), null)),
                        new Requirement.Declared(VmPolicy.ofPlacement(null, null, null, "stop")),
                        new Requirement.BalloonSize(2_048, false));
        assertThat(stating)
                .allSatisfy(part -> assertThat(Objects.requireNonNull(part.requirement())
                                .asPart()
                                .need())
                        .isEqualTo(part.need()));
    }

    @Test
    void readsALeftoversKind() {
        assertThat(machine("leftovers").leftovers())
                .containsExactly(
                        new Leftover("/a", Leftover.Kind.IN_BACKUP),
                        new Leftover("/b", Leftover.Kind.DELETED),
                        new Leftover("/c", Leftover.Kind.WHILE_EMPTY),
                        new Leftover("/d", 9));
        assertThat(machine("leftovers").leftovers())
                .filteredOn(image -> image.is(Leftover.Kind.IN_BACKUP))
                .map(Leftover::path)
                .containsExactly("/a");
    }

    @Test
    void passesOnARequirementThatItCannotRead() throws InvalidMessage {
        for (String need : List.of("balloon", "policy colour", "policy maintenance", "port SCTP", "cpu-features x")) {
            Map<String, Object> json = Map.of("need", need, "use", "OPTIONAL", "ids", List.of("hibernate"));
            assertThat(Messages.toMap(Messages.readResponse(Messages.tree(json), Part.class)))
                    .isEqualTo(json);
        }
    }
}
