package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.RecoveryCalls.Edit;
import io.quorumfence.wire.api.InvalidMessage;
import io.quorumfence.wire.api.Messages;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rows with fields that only a later release knows. */
class UnknownFieldsTest {
    private static final HostId H1 = new HostId("h1");
    private static final HostId H2 = new HostId("h2");
    private static final VmId VM = new VmId(new UUID(0, 1));
    private static final VmEntry.Location AT = new VmEntry.Location(H1, new UUID(0, 2), 3);
    private static final VmPolicy URGENT = new VmPolicy(null, 9, null, null, null);
    private static final String VALUE = "{\"a\":[1,2.5,null,\"x\"],\"b\":{\"c\":9007199254740993}}";

    static List<String> levels() {
        return List.of(
                "/vms/0",
                "/vms/0/profile",
                "/vms/0/profile/policy",
                "/vms/0/failures/0",
                "/vms/0/machine",
                "/vms/0/machine/parts/0",
                "/policies/0",
                "/policies/0/policy",
                "/drains/0",
                "/origins/0",
                "/inventory/vms/0/copies/0",
                "/inventory/vms/0/copies/0/profile",
                "/inventory/vms/0/copies/0/machine/parts/0");
    }

    private static Catalog.Changes known() {
        VmProfile profile = VmProfile.plain("db", 128);
        Part disk = VolumeFact.published(
                new Part("path /a", Part.Use.DISK, List.of("wwid 1")), Map.of(VolumeFact.SIZE, "512"), List.of());
        Machine machine = new Machine(H1, "d1", List.of(disk), false, false, null, false, List.of());
        StoredVm.Copy copy = new StoredVm.Copy(1, 1, 1, StoredVm.Presence.COMPLETE, profile, machine, "", List.of());
        return merged(new Catalog.Changes(
                        List.of(VmEntry.first(VM, AT, profile)
                                .described(profile, machine)
                                .failed(H2, VmFailure.Kind.START, "no")),
                        List.of(new Catalog.Policy(VM, 1, URGENT)),
                        List.of(new Catalog.Drain(H1, 1, true, "ann", "")),
                        null,
                        null,
                        List.of(new VmOrigin(VM, 1, AT, H2, List.of(new VmOrigin.Home(H1, VmOrigin.Cause.FAILURE)))),
                        new InventoryCalls.Changes(List.of(new StoredVm(VM, List.of(copy))), List.of())))
                .since(0);
    }

    /** The known rows with this JSON object's fields added at each level. */
    private static Catalog.Changes later(List<String> levels, String fields) throws InvalidMessage {
        JsonNode json = json(known());
        for (String level : levels) {
            ((ObjectNode) json.at(level)).setAll((ObjectNode) Messages.parse(fields.getBytes(StandardCharsets.UTF_8)));
        }
        return Messages.readResponse(json, Catalog.Changes.class);
    }

    private static Catalog.Changes later(List<String> levels) throws InvalidMessage {
        return later(levels, "{\"future\":" + VALUE + "}");
    }

    private static JsonNode json(Record message) {
        return Messages.tree(Messages.toMap(message));
    }

    private static Catalog merged(Catalog.Changes... all) {
        Catalog catalog = new Catalog();
        Stream.of(all).forEach(catalog::merge);
        return catalog;
    }

    @ParameterizedTest
    @MethodSource("levels")
    void aFieldIsRelayedAlsoAfterAnOlderAgentHasRelayedItsRowWithoutIt(String level) throws InvalidMessage {
        Catalog.Changes whole = later(List.of(level));
        for (Catalog catalog : List.of(merged(whole, known()), merged(known(), whole))) {
            assertThat(json(catalog.since(0)).at(level + "/future")).hasToString(VALUE);
            long sequence = catalog.sequence();
            catalog.merge(known());
            catalog.merge(Messages.readResponse(json(whole), Catalog.Changes.class));
            assertThat(catalog.sequence()).as("nothing is fed again").isEqualTo(sequence);
        }
    }

    @Test
    void replicasConvergeOnRowsThatDifferOnlyInUnknownFields() throws InvalidMessage {
        List<Catalog.Changes> versions = new ArrayList<>(List.of(known()));
        for (String level : levels()) {
            for (String fields : List.of("{\"x\":1}", "{\"x\":2}", "{\"y\":1}")) {
                versions.add(later(List.of(level), fields));
            }
        }
        Catalog.Changes first = merged(versions.toArray(Catalog.Changes[]::new)).since(0);
        for (int seed = 0; seed < 20; seed++) {
            Collections.shuffle(versions, new Random(seed));
            assertThat(merged(versions.toArray(Catalog.Changes[]::new)).since(0))
                    .as("seed " + seed)
                    .isEqualTo(first);
        }
    }

    @Test
    void unknownFieldsNeverOutrankWhatAnOlderReplicaCompares() throws InvalidMessage {
        Catalog.Drain rival = new Catalog.Drain(H1, 1, true, "bob", "");
        Catalog.Policy next = new Catalog.Policy(VM, 2, VmPolicy.UNSET);
        Catalog catalog = merged(later(levels()), new Catalog.Changes(List.of(), List.of(next), List.of(rival)));
        assertThat(catalog.drain(H1)).contains(rival);
        assertThat(catalog.operatorPolicy(VM)).contains(next);
    }

    @Test
    void editsWithinARunKeepThem() throws InvalidMessage {
        VmEntry entry = later(levels()).vms().get(0);
        Machine machine = Objects.requireNonNull(entry.machine());
        Part disk = VolumeFact.SIZE.removedFrom(machine.parts().get(0)).usedAs(Part.Use.SHARED_DISK);
        VmEntry edited = entry.aborted(H2, VmFailure.Abort.AGENT, "busy")
                .reset()
                .numbered(1, 99)
                .described(
                        entry.profile().saved().untied().withCameBackPaused(true),
                        machine.held(new Machine.Hold("a", "b"))
                                .released(true)
                                .on(H2)
                                .madeOf(List.of(disk)));
        assertThat(json(edited).findValues("future")).hasSize(6);

        VmEntry ended = edited.ended(VmEntry.State.LOST)
                .redefined(PlannedStop.RESTART.addedTo(edited.profile()))
                .cleared();
        assertThat(json(ended).findValues("future")).as("all but the failure's").hasSize(5);
    }

    @Test
    void theNextRunHasOnlyThoseOfItsDescription() throws InvalidMessage {
        VmEntry entry = later(levels()).vms().get(0);
        for (VmEntry next : List.of(entry.started(AT, entry.profile()), entry.handedOver(H2, AT.bootId()))) {
            assertThat(next.unknown()).isEqualTo(UnknownFields.NONE);
            assertThat(json(next).at("/profile/future")).hasToString(VALUE);
        }
    }

    @Test
    void anOperatorsEditKeepsThem() throws InvalidMessage {
        Edit edit = edit(merged(later(levels())));
        assertThat(json(edit).findValues("future")).hasSize(4);
        assertThat(Messages.readRequest(json(edit), Edit.class)).isEqualTo(edit);
    }

    private static Edit edit(Catalog catalog) {
        return new Edit(
                catalog.policyRows(VM, new VmPolicy(false, 9, null, null, null), 2),
                catalog.since(0).drains(),
                List.of(VM),
                null,
                null,
                List.of(catalog.origins()
                        .get(0)
                        .withCause(H1, VmOrigin.Cause.REQUESTED)
                        .ended()));
    }

    @Test
    void aRequestIsStillRefusedForAnUnknownFieldOutsideItsRowsOrABadOneInside() {
        ObjectNode json = (ObjectNode) json(edit(merged(known())));
        assertThatThrownBy(() -> Messages.readRequest(json.deepCopy().put("future", 1), Edit.class))
                .hasMessage("field 'future' is not known here");
        ((ObjectNode) json.at("/policies/0/policy")).put("priority", 5_000);
        assertThatThrownBy(() -> Messages.readRequest(json, Edit.class))
                .hasMessage("priority must be from -1000 to 1000, not 5000");
        ((ObjectNode) json.at("/drains/0")).remove("by");
        assertThatThrownBy(() -> Messages.readRequest(json, Edit.class)).hasMessage("field 'drains[0].by' is missing");
    }

    @Test
    void aFieldThatIsTooLongTooDeepOrNullIsLeftOutAndItsRowIsKept() throws InvalidMessage {
        String half = "\"" + "x".repeat(UnknownFields.CHARS_MAX / 2) + "\"";
        String deep = "[".repeat(18) + "]".repeat(18);
        String fields = "{\"b\":" + half + ",\"a\":" + half + ",\"c\":" + deep + ",\"d\":null,\"e\":1}";
        assertThat(later(List.of("/vms/0"), fields).vms().get(0).unknown().json())
                .containsOnlyKeys("a", "e");
    }

    @Test
    void theOrderOfKeysMakesNoDifference() throws InvalidMessage {
        assertThat(later(levels(), "{\"x\":{\"b\":1,\"a\":2},\"w\":0}"))
                .isEqualTo(later(levels(), "{\"w\":0,\"x\":{\"a\":2,\"b\":1}}"));
    }

    @Test
    void ordersAnAddedFieldAsAReleaseThatDoesNotKnowIt() {
        Machine plain = Objects.requireNonNull(known().vms().get(0).machine());
        UnknownFields field = new UnknownFields(Map.of("failsTrial", "true"));
        Machine relayed = new Machine(H1, "d1", plain.parts(), false, false, null, false, List.of(), null, field);

        assertThat(RowOrder.BY_CONTENT.compare(plain.failingTrial(), relayed)).isZero();
        assertThat(RowOrder.BY_CONTENT.compare(plain.failingTrial(), plain)).isPositive();
        assertThat(json(plain.failingTrial()).path("failsTrial")).hasToString("true");
    }

    /** Otherwise replicas would keep whichever of two rows came first, if they differ only in the new field. */
    @Test
    void rowOrderCoversEveryField() {
        assertThat(Stream.of(
                                VmEntry.class,
                                VmProfile.class,
                                Machine.class,
                                Part.class,
                                VmFailure.class,
                                StoredVm.Copy.class,
                                Catalog.Drain.class,
                                VmOrigin.class)
                        .map(type -> Stream.of(type.getRecordComponents())
                                .map(RecordComponent::getType)
                                .toList()
                                .indexOf(UnknownFields.class)))
                .as("the numbers of fields that RowOrder compares")
                .containsExactly(9, 8, 9, 3, 4, 8, 5, 5);
    }
}
