package io.quorumfence.coordinator.api;

import io.quorumfence.coordinator.cell.AgentAddress;
import io.quorumfence.coordinator.cell.core.CellState;
import io.quorumfence.coordinator.cell.core.CellView;
import io.quorumfence.coordinator.cell.core.VmUuid;
import io.quorumfence.coordinator.gate.GateLoop;
import io.quorumfence.model.CellId;
import io.quorumfence.model.HostId;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.wire.api.StatusMessage;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Resolves the names that callers use for hosts and VMs. An ambiguous name is an error. On the gate's loop. */
final class Names {
    private final GateLoop gate;
    private final List<CellState> cells;

    private Names(GateLoop gate, List<CellState> cells) {
        this.gate = gate;
        this.cells = cells;
    }

    static Names of(GateLoop gate) {
        return new Names(gate, List.copyOf(gate.state().cells().values()));
    }

    /** Within the cells that {@code ?cell=} names. */
    static Names of(RoutingContext request, GateLoop gate) {
        return new Names(
                gate, Records.named(request, gate).stream().map(CellView::state).toList());
    }

    Names in(@Nullable CellId cell) {
        return cell == null
                ? this
                : new Names(gate, gate.state().cell(cell).stream().toList());
    }

    /** By id, else by id, address or alias in any letter case. An unknown id is left for the gate to refuse. */
    HostId host(String text) throws Refused {
        String name = text.replaceFirst("^\\[(.*)]$", "$1");
        List<HostId> found = cells.stream()
                .flatMap(cell ->
                        cell.agents().keySet().stream().flatMap(host -> gate.address(cell.cell(), host).stream()))
                .filter(agent -> agent.isNamed(name))
                .map(AgentAddress::host)
                .distinct()
                .toList();
        if (!found.isEmpty() && found.stream().noneMatch(host -> host.value().equals(text))) {
            return unique(text, found);
        }
        try {
            return new HostId(text);
        } catch (IllegalArgumentException e) {
            throw new Refused("'" + StartRequestBody.shown(text) + "' is not the name or address of a host");
        }
    }

    List<HostId> hosts(@Nullable List<String> texts) throws Refused {
        List<HostId> hosts = new ArrayList<>();
        for (String text : texts == null ? List.<String>of() : texts) {
            hosts.add(host(text));
        }
        return hosts;
    }

    /** By UUID, else by the name in a host's latest list, else by the name of a VM that was listed earlier. */
    VmId vm(String text) throws Refused {
        Optional<VmId> id = VmUuid.parse(text);
        if (id.isPresent()) {
            return id.get();
        }
        List<VmId> found = cells.stream()
                .flatMap(cell -> cell.agents().values().stream())
                .flatMap(track -> Stream.ofNullable(track.lastAnswer()))
                .flatMap(answer -> answer.status().own().vms().stream())
                .filter(vm -> vm.name().equals(text))
                .map(StatusMessage.Vm::vm)
                .distinct()
                .toList();
        if (found.isEmpty()) {
            found = cells.stream()
                    .flatMap(cell -> cell.lastKnown().entrySet().stream())
                    .filter(known -> known.getValue().name().equals(text))
                    .map(Map.Entry::getKey)
                    .distinct()
                    .toList();
        }
        if (found.isEmpty() || text.isEmpty()) {
            throw new Refused("no VM is named '" + StartRequestBody.shown(text)
                    + "', as far as this coordinator knows; see qf vms, or give its UUID");
        }
        return unique(text, found);
    }

    private static <T> T unique(String text, List<T> found) throws Refused {
        if (found.size() > 1) {
            throw new Refused("'" + StartRequestBody.shown(text) + "' is ambiguous: it names " + Phrases.list(found)
                    + "; use one of these ids");
        }
        return found.get(0);
    }
}
