package io.quorumfence.model.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PoliciesInForceTest {
    private static final HostId H1 = new HostId("h1");
    private static final VmId VM = new VmId(new UUID(0, 1));
    private static final VmPolicy DECLARED =
            VmPolicy.ofPlacement(List.of("shop"), List.of("web"), List.of(new HostId("h2"), H1), "stop");

    private final Catalog catalog = new Catalog();

    private static VmEntry declaring(VmPolicy policy) {
        VmProfile profile = VmProfile.plain("db", 128);
        return VmEntry.first(VM, new VmEntry.Location(H1, new UUID(0, 1), 1), profile)
                .described(
                        profile,
                        new Machine(H1, "", policy.addedFieldsAsParts(), false, false, null, false, List.of()));
    }

    private void merge(List<Catalog.Policy> rows) {
        catalog.merge(new Catalog.Changes(List.of(), rows, List.of()));
    }

    @Test
    void anOperatorOverridesTheMetadataUntilAReset() {
        VmEntry entry = declaring(DECLARED);
        assertThat(catalog.policy(entry)).isEqualTo(DECLARED).isSameAs(catalog.policy(entry));

        VmPolicy set = VmPolicy.ofPlacement(List.of(), null, null, "migrate");
        merge(catalog.policyRows(VM, set, 9));
        assertThat(catalog.policy(entry)).isEqualTo(set.over(DECLARED));

        merge(catalog.policyRows(VM, VmPolicy.UNSET, 1));
        assertThat(catalog.policy(entry))
                .as("also from a coordinator whose clock is behind")
                .isEqualTo(DECLARED);
        assertThat(catalog.policy(declaring(VmPolicy.UNSET))).isEqualTo(VmPolicy.UNSET);
    }

    @Test
    void concurrentEditsOfTwoFieldsBothSurvive() {
        VmPolicy one = VmPolicy.ofPlacement(List.of("shop"), null, null, null);
        VmPolicy other = VmPolicy.ofPlacement(null, null, List.of(H1), null);
        merge(new Catalog().policyRows(VM, one, 1));
        merge(new Catalog().policyRows(VM, other, 2));
        assertThat(catalog.setByOperators(VM)).isEqualTo(one.over(other));
    }

    @Test
    void aValueOfALaterReleaseIsIgnored() {
        merge(List.of(new Catalog.Policy(
                CatalogCodec.PolicyRow.MAINTENANCE.id(VM),
                1,
                VmPolicy.ofGuest(List.of("hibernate"), null, null, null))));
        assertThat(catalog.policy(declaring(DECLARED))).isEqualTo(DECLARED);
    }
}
