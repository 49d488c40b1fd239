package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How the catalog stores a policy field that release 0.4 does not know. Pure.
 *
 * <p>An older agent drops an unknown field from a policy that it stores or relays, and an older coordinator drops it
 * from an edit. But both keep the policy of any id, whether a VM has that id or not. So each added field is a policy
 * row of its own, with its own revision, under an id that is derived from the VM and the field's name. The row's
 * {@link VmPolicy#after} holds the value.
 *
 * @param name of the component of {@link VmPolicy}; it is part of the stored format
 */
record AddedPolicyField(String name) {
    /** @param words the value: at most 64 words of 255 characters; null to unset the field */
    Catalog.Policy row(VmId vm, long revision, @Nullable List<String> words) {
        return new Catalog.Policy(id(vm), revision, VmPolicy.ofGuest(words, null, null, null), revision);
    }

    /** Empty if no operator has set the field. */
    Optional<List<String>> in(Catalog catalog, VmId vm) {
        return catalog.operatorPolicy(id(vm)).map(row -> row.policy().after());
    }

    private VmId id(VmId vm) {
        return new VmId(UUID.nameUUIDFromBytes(("policy " + name + " " + vm).getBytes(StandardCharsets.UTF_8)));
    }
}
