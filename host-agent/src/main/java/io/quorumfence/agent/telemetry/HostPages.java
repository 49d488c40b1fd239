package io.quorumfence.agent.telemetry;

import io.quorumfence.agent.fencing.power.PowerFencer;
import io.quorumfence.agent.hook.HookAnswers;
import io.quorumfence.agent.hook.HookPlace;
import io.quorumfence.wire.api.AgentResponses;
import io.quorumfence.wire.api.Messages;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** What {@code GET /v1/hook} and {@code GET /v1/power} show of this host. Pure. */
public final class HostPages {
    private static final long MILLI = 1_000_000;

    private HostPages() {}

    public static JsonObject hook(HookPlace.Found found, HookAnswers.Sum sum, long nowNs) {
        return new JsonObject(Messages.toMap(new AgentResponses.Hook(
                1,
                found.mode().name().toLowerCase(Locale.ROOT),
                found.enforces(),
                found.installed().stream().map(Path::toString).toList(),
                found.trouble().orElse(""),
                sum.allowed(),
                sum.refused(),
                sum.refusals().stream()
                        .map(no -> new AgentResponses.HookRefusal(no.vm(), no.why(), (nowNs - no.atNs()) / MILLI))
                        .toList())));
    }

    public static JsonObject power(List<PowerFencer.Look> looks, long nowNs) {
        List<AgentResponses.PowerDevice> devices = looks.stream()
                .map(look -> new AgentResponses.PowerDevice(
                        look.seen().host(),
                        look.seen().ok(),
                        look.seen().answer().name().toLowerCase(Locale.ROOT),
                        look.seen().detail(),
                        (nowNs - look.atNs()) / MILLI))
                .toList();
        return new JsonObject(Messages.toMap(new AgentResponses.Power(1, devices)));
    }
}
