package io.quorumfence.coordinator.core;

import io.quorumfence.coordinator.view.VmRef;
import io.quorumfence.model.VmId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of VMs, for texts that have only their UUIDs. */
@FunctionalInterface
public interface VmNames {
    Pattern UUID_FORM = Pattern.compile("\\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\\b");

    Optional<String> find(VmId vm);

    /** The names in the hosts' lists, now or earlier. */
    static VmNames listed(CellState cell) {
        return vm -> Optional.ofNullable(cell.lastKnown().get(vm))
                .map(CellState.Sighting::name)
                .filter(name -> !name.isEmpty());
    }

    default VmNames or(VmNames others) {
        return vm -> find(vm).or(() -> others.find(vm));
    }

    default VmRef ref(VmId vm) {
        return new VmRef(vm.toString(), find(vm).orElseGet(vm::toString));
    }

    /** The text with each known VM's name in place of its UUID. */
    default String in(String text) {
        return UUID_FORM
                .matcher(text)
                .replaceAll(
                        id -> Matcher.quoteReplacement(find(VmId.of(id.group())).orElse(id.group())));
    }
}
