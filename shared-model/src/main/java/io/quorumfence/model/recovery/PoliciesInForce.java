package io.quorumfence.model.recovery;

import io.quorumfence.model.VmId;
import io.quorumfence.model.recovery.CatalogCodec.PolicyRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Joins a catalog's policy rows and a VM's metadata into one policy, and splits a policy into rows. Not thread-safe.
 */
final class PoliciesInForce {
    private record Joined(VmEntry entry, long rowsChangedAt, VmPolicy policy) {}

    private final Function<VmId, Optional<Catalog.Policy>> rows;
    /** The planner asks for every VM's policy many times in a step. */
    private final Map<VmId, Joined> joined = new HashMap<>();
    /** In the order of {@link PolicyRow#ALL}. Each id costs a digest. */
    private final Map<VmId, List<VmId>> rowIds = new HashMap<>();

    PoliciesInForce(Function<VmId, Optional<Catalog.Policy>> rows) {
        this.rows = rows;
    }

    /** @param rowsChangedAt rises with each change of a row; 0 while there is none */
    @SuppressWarnings("ReferenceEquality") // Comparing two entries costs more than joining again.
    VmPolicy of(VmEntry entry, long rowsChangedAt) {
        Joined known = joined.get(entry.vm());
        if (known == null || known.entry != entry || known.rowsChangedAt != rowsChangedAt) {
            VmPolicy set = rowsChangedAt == 0
                    ? VmPolicy.UNSET
                    : ofOperators(entry.vm(), rowIds.computeIfAbsent(entry.vm(), PoliciesInForce::rowIds));
            VmPolicy declared = declaredBy(entry);
            known = new Joined(entry, rowsChangedAt, set.equals(VmPolicy.UNSET) ? declared : set.over(declared));
            joined.put(entry.vm(), known);
        }
        return known.policy;
    }

    /** The whole policy of the VM's metadata. */
    static VmPolicy declaredBy(VmEntry entry) {
        VmPolicy policy = entry.profile().policy();
        Machine machine = entry.machine();
        for (Part part : machine == null ? List.<Part>of() : machine.parts()) {
            if (part.requirement() instanceof Requirement.Declared field) {
                policy = field.policy().over(policy);
            }
        }
        return policy;
    }

    VmPolicy ofOperators(VmId vm) {
        return ofOperators(vm, rowIds(vm));
    }

    private VmPolicy ofOperators(VmId vm, List<VmId> ids) {
        VmPolicy policy = rows.apply(vm).map(Catalog.Policy::policy).orElse(VmPolicy.UNSET);
        for (int i = 0; i < ids.size(); i++) {
            Optional<Catalog.Policy> row = rows.apply(ids.get(i));
            if (row.isPresent()) {
                policy = PolicyRow.ALL.get(i).read(row.get()).over(policy);
            }
        }
        return policy;
    }

    /** An added field that keeps its value gets no row, so that a concurrent edit of it survives. */
    List<Catalog.Policy> edit(VmId vm, VmPolicy next, long revision) {
        Catalog.Policy main = stored(vm);
        List<Catalog.Policy> edit = new ArrayList<>();
        edit.add(main.replacedBy(next.withoutAddedFields(), Math.max(revision, main.revision() + 1)));
        for (PolicyRow field : PolicyRow.ALL) {
            Catalog.Policy before = stored(field.id(vm));
            field.edit(before, next, Math.max(revision, before.revision() + 1)).ifPresent(edit::add);
        }
        return List.copyOf(edit);
    }

    private Catalog.Policy stored(VmId id) {
        return rows.apply(id).orElse(new Catalog.Policy(id, 0, VmPolicy.UNSET));
    }

    void forget(VmId vm) {
        joined.remove(vm);
        rowIds.remove(vm);
    }

    static List<VmId> allRowIds(VmId vm) {
        List<VmId> all = new ArrayList<>(rowIds(vm));
        all.add(vm);
        return all;
    }

    private static List<VmId> rowIds(VmId vm) {
        return PolicyRow.ALL.stream().map(field -> field.id(vm)).toList();
    }
}
