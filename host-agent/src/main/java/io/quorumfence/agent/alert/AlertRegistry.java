package io.quorumfence.agent.alert;

import io.quorumfence.model.command.LocalCommand.DeliverAlert;
import io.quorumfence.model.message.VmNames;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The sources of this agent's alerts, which the {@link AlertLedger} and the status read. Any thread. */
public final class AlertRegistry {
    private final List<Supplier<List<StatusMessage.Alert>>> sources = new CopyOnWriteArrayList<>();
    private final VmNames names;

    public AlertRegistry(VmNames names) {
        this.names = names;
    }

    /** The source gives the alerts that stand, and must not block. */
    public void register(Supplier<List<StatusMessage.Alert>> source) {
        sources.add(source);
    }

    /** The same for a source of at most one alert. */
    public void registerRaised(Supplier<Optional<DeliverAlert>> source) {
        register(() -> source.get().stream()
                .map(alert -> StatusMessage.Alert.of(alert.code(), alert.text(), alert.subject()))
                .toList());
    }

    /** The core's alerts and then the others, with the names of their VMs. */
    public List<StatusMessage.Alert> with(List<StatusMessage.Alert> ofCore) {
        return Stream.concat(ofCore.stream(), sources.stream().flatMap(source -> source.get().stream()))
                .map(alert -> alert.named(names))
                .toList();
    }
}
