package io.quorumfence.model.recovery;

import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How the catalog stores the policy fields that release 0.4 does not know. Each value is a list of at most 64 words.
 * The constants' names are part of the stored format. Pure.
 *
 * <p>An older agent drops an unknown field from a policy that it stores or relays, and an older coordinator drops it
 * from an edit. But both keep the policy of any id, whether a VM has that id or not. So an operator's value is a policy
 * row of its own, with its own revision, under an id that is derived from the VM and the field's name. The row's
 * {@link VmPolicy#after} holds the value. A value from the VM's metadata is an optional {@link Part} of its entry.
 */
enum AddedPolicyField {
    TOGETHER,
    SPREAD,
    PREFER,
    MAINTENANCE;

    static final List<AddedPolicyField> ALL = List.of(values());

    private static final String PREFIX = "policy ";

    private final String key = PREFIX + name().toLowerCase(Locale.ROOT);

    /** Null if the policy does not set this field. */
    @Nullable
    List<String> words(VmPolicy policy) {
        return switch (this) {
            case TOGETHER -> policy.together();
            case SPREAD -> policy.spread();
            case PREFER ->
                policy.prefer() == null
                        ? null
                        : policy.preferOrDefault().stream().map(HostId::value).toList();
            case MAINTENANCE ->
                policy.maintenance() == null
                        ? null
                        : List.of(policy.maintenanceOrDefault().word());
        };
    }

    /** A policy that sets only this field. It sets nothing if only a later release can read the value. */
    VmPolicy read(@Nullable List<String> words) {
        if (words == null) {
            return VmPolicy.UNSET;
        }
        try {
            return switch (this) {
                case TOGETHER -> VmPolicy.ofPlacement(words, null, null, null);
                case SPREAD -> VmPolicy.ofPlacement(null, words, null, null);
                case PREFER ->
                    VmPolicy.ofPlacement(
                            null, null, words.stream().map(HostId::new).toList(), null);
                case MAINTENANCE -> VmPolicy.ofPlacement(null, null, null, String.join(" ", words));
            };
        } catch (IllegalArgumentException e) {
            return VmPolicy.UNSET;
        }
    }

    Catalog.Policy row(VmId vm, long revision, VmPolicy policy) {
        return new Catalog.Policy(rowId(vm), revision, VmPolicy.ofGuest(words(policy), null, null, null), revision);
    }

    VmId rowId(VmId vm) {
        return new VmId(UUID.nameUUIDFromBytes((key + " " + vm).getBytes(StandardCharsets.UTF_8)));
    }

    Optional<Part> part(VmPolicy declared) {
        return Optional.ofNullable(words(declared))
                .filter(words -> !words.isEmpty())
                .map(words -> new Part(key, Part.Use.OPTIONAL, words));
    }

    static boolean isValue(Part part) {
        return part.need().startsWith(PREFIX);
    }

    /** The whole policy of the VM's metadata. */
    static VmPolicy declaredBy(VmEntry entry) {
        VmPolicy policy = entry.profile().policy();
        Machine machine = entry.machine();
        for (Part part : machine == null ? List.<Part>of() : machine.parts()) {
            for (AddedPolicyField field : ALL) {
                if (part.need().equals(field.key)) {
                    policy = field.read(part.ids()).over(policy);
                }
            }
        }
        return policy;
    }
}
