package io.quorumfence.agent.effect.local;

import io.quorumfence.agent.host.Threads;
import io.quorumfence.model.observation.LocalObservation;
import io.quorumfence.model.observation.Observation;
import java.time.Duration;
import java.util.function.Consumer;

/** Tells the core when libvirt stops or resumes calling the hook. Has its own thread, since a disk may hang. */
public final class HookWatch implements Runnable {
    private static final Duration EVERY = Duration.ofSeconds(2);

    private final HookPlace place;
    private final Consumer<Observation> inbox;
    private String told = "";

    public HookWatch(HookPlace place, Consumer<Observation> inbox) {
        this.place = place;
        this.inbox = inbox;
    }

    public void start() {
        Threads.start("hook-watch", this);
    }

    @Override
    public void run() {
        Threads.repeat(EVERY, this::check);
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
