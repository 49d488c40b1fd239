package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class DependenciesTest {
    private final Catalog catalog = new Catalog();

    private VmEntry vm(String name, String... after) {
        VmPolicy policy = VmPolicy.ofGuest(List.of(after), null, null, null);
        VmEntry entry = VmEntry.first(
                new VmId(new UUID(10, catalog.sequence())),
                new VmEntry.Location(new HostId("h1"), new UUID(0, 1), 1),
                new VmProfile(name, 1, List.of(), policy, false, "", false, List.of()));
        catalog.merge(entry);
        return entry;
    }

    private List<VmId> after(VmEntry entry) {
        return catalog.dependencies().of(entry.vm()).stream().map(VmEntry::vm).toList();
    }

    @Test
    void aUuidSurvivesARenameAndANameIsReported() {
        VmEntry db = vm("db");
        VmEntry byUuid = vm("a", db.vm().toString().toUpperCase(Locale.ROOT));
        VmEntry byName = vm("b", "db");
        assertThat(after(byName)).containsExactly(db.vm());

        catalog.merge(db.redefined(VmProfile.plain("postgres", 1)));

        assertThat(after(byUuid)).containsExactly(db.vm());
        assertThat(catalog.dependencies().shown(db.vm().toString())).isEqualTo("postgres");
        assertThat(after(byName)).isEmpty();
        assertThat(catalog.dependencies().problems(byName.vm()))
                .singleElement()
                .asString()
                .contains("db");
    }

    @Test
    void aVmThatReplacesAStoppedOneOfItsNameTakesItsPlace() {
        VmEntry old = vm("db");
        VmEntry app = vm("app", old.vm().toString());
        catalog.merge(old.ended(VmEntry.State.STOPPED));
        VmEntry successor = vm("db");

        assertThat(after(app)).containsExactly(successor.vm());
    }

    @Test
    void onlyTheNamesWithinACycleAreLeftOut() {
        VmEntry base = vm("base");
        VmEntry a = vm("a", "b", "base");
        VmEntry b = vm("b", "a");
        VmEntry top = vm("top", "a");
        VmEntry self = vm("self", "self");

        assertThat(after(a)).containsExactly(base.vm());
        assertThat(after(b)).isEmpty();
        assertThat(after(self)).isEmpty();
        assertThat(after(top)).containsExactly(a.vm());
        assertThat(catalog.dependencies().problems(b.vm()))
                .singleElement()
                .asString()
                .contains("cycle");
        assertThat(catalog.dependencies().problems(top.vm())).isEmpty();
    }

    @Test
    void timesTakeOrdinarySpellings() {
        assertThat(VmPolicy.ofGuest(null, " 90 ", "Agent", "2 M"))
                .isEqualTo(VmPolicy.ofGuest(null, "90s", "agent", "2m"));
        assertThat(VmPolicy.ofGuest(null, "2m", null, null).afterTimeoutNs()).isEqualTo(120_000_000_000L);
        assertThat(VmPolicy.ofGuest(null, "1m30s", "1.5s", "10min"))
                .extracting(VmPolicy::afterTimeout, VmPolicy::ready, VmPolicy::resetAfter)
                .as("as older agents read them")
                .containsExactly("90s", "2s", "600s");
        for (String bad : List.of("", "1m30", "29s", "-1", "25h", "soon", "99999999999999999999")) {
            assertThatThrownBy(() -> VmPolicy.ofGuest(null, null, null, bad))
                    .hasMessageContaining("resetAfter must be off or a time from 30s");
        }
    }
}
