package io.quorumfence.model;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the agents of each release support. Code that sends an agent something new asks this table first.
 *
 * <p>Releases up to 0.4 do not say what they support, so their rows name the release. Later agents announce their rows
 * by name, in each recovery report. A new row's name is therefore stable.
 */
public enum Capability {
    /** Status, absence, permits, members, classes, the reaction switch and operators' confirmations. */
    GATE(Release.V0_1),
    RECOVERY(Release.V0_2),
    HOLD(Release.V0_3),
    /** It compares a VM's files and devices with its own, and takes every field of an edit and of a start order. */
    MACHINE_CHECKS(Release.V0_3),
    FENCE_ORDER(Release.V0_4),
    MEMORY_LIMIT(Release.V0_4),
    REPLICA_CHECKS(Release.V0_4),
    VM_ORIGINS(Release.V0_4),
    SUPERVISED_MIGRATION(Release.AFTER_0_4),
    /** It publishes, starts and receives stopped VMs. */
    INVENTORY(Release.ANNOUNCED),
    /** It keeps its distrust of a fence device until an operator clears it. */
    DEVICE_TRUST(Release.ANNOUNCED),
    /** It stops guests, and takes part in a shutdown of the cell. */
    STOPS(Release.ANNOUNCED),
    /** It keeps the fields of a catalog's rows that it does not know, also in an edit. */
    UNKNOWN_FIELDS(Release.V0_6),
    /** It keeps the operators' intents, and starts no VM against them. */
    INTENTS(Release.V0_6);

    /** The releases in their order. */
    public enum Release {
        V0_1("0.1"),
        V0_2("0.2"),
        V0_3("0.3"),
        V0_4("0.4"),
        /** Builds after 0.4 that do not announce their capabilities yet. */
        AFTER_0_4("0.5"),
        ANNOUNCED("0.5"),
        V0_6("0.6");

        private final String number;

        Release(String number) {
            this.number = number;
        }

        public Set<Capability> capabilities() {
            return where(row -> row.since.compareTo(this) <= 0);
        }
    }

    private final Release since;

    Capability(Release since) {
        this.since = since;
    }

    /** The number of the first release that has it. */
    public String release() {
        return since.number;
    }

    /** What an agent of this release announces. */
    public static List<String> announced() {
        return Stream.of(values()).map(Capability::name).toList();
    }

    /** Leaves out the names that only a later release knows. */
    public static Set<Capability> named(List<String> names) {
        return where(row -> names.contains(row.name()));
    }

    private static Set<Capability> where(Predicate<Capability> test) {
        return Stream.of(values()).filter(test).collect(Collectors.toUnmodifiableSet());
    }
}
