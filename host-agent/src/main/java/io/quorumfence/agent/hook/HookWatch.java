package io.quorumfence.agent.hook;

import io.quorumfence.agent.host.Periodic;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import java.time.Duration;
import java.util.function.Consumer;

/** Tells the core whether libvirt calls the hook, so that an alert stands while VMs could start unchecked. */
public final class HookWatch {
    private static final Duration EVERY = Duration.ofSeconds(2);

    private final HookPlace place;
    private final Consumer<Observation> inbox;
    private String told = "";

    public HookWatch(HookPlace place, Consumer<Observation> inbox) {
        this.place = place;
        this.inbox = inbox;
    }

    public void start() {
        Periodic.every("hook-watch", EVERY, this::check).runNow();
    }

    void check() {
        // Twice, because a daemon that ends in the middle of a look seems to have no files.
        String trouble =
                place.look().trouble().flatMap(first -> place.look().trouble()).orElse("");
        if (!trouble.equals(told)) {
            told = trouble;
            inbox.accept(new LocalObservation.HookChecked(trouble));
        }
    }
}
