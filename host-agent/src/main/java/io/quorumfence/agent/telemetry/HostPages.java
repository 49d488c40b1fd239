package io.quorumfence.agent.telemetry;

import io.quorumfence.agent.effect.local.HookAnswers;
import io.quorumfence.agent.effect.local.HookPlace;
import io.quorumfence.agent.effect.power.PowerFencer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** What {@code GET /v1/hook} and {@code GET /v1/power} show of this host. Pure. */
public final class HostPages {
    private static final long MILLI = 1_000_000;

    private HostPages() {}

    public static JsonObject hook(HookPlace.Found found, HookAnswers.Sum sum, long nowNs) {
        JsonArray refusals = new JsonArray();
        for (HookAnswers.Refusal refusal : sum.refusals()) {
            refusals.add(new JsonObject()
                    .put("vm", refusal.vm().toString())
                    .put("why", refusal.why())
                    .put("agoMs", (nowNs - refusal.atNs()) / MILLI));
        }
        return new JsonObject()
                .put("v", 1)
                .put("mode", found.mode().name().toLowerCase(Locale.ROOT))
                .put("enforces", found.enforces())
                .put(
                        "installed",
                        new JsonArray(
                                found.installed().stream().map(Path::toString).toList()))
                .put("trouble", found.trouble().orElse(""))
                .put("allowed", sum.allowed())
                .put("refused", sum.refused())
                .put("refusals", refusals);
    }

    public static JsonObject power(List<PowerFencer.Look> looks, long nowNs) {
        JsonArray hosts = new JsonArray();
        for (PowerFencer.Look look : looks) {
            hosts.add(new JsonObject()
                    .put("host", look.seen().host().value())
                    .put("ok", look.seen().ok())
                    .put("power", look.seen().answer().name().toLowerCase(Locale.ROOT))
                    .put("detail", look.seen().detail())
                    .put("agoMs", (nowNs - look.atNs()) / MILLI));
        }
        return new JsonObject().put("v", 1).put("devices", hosts);
    }
}
