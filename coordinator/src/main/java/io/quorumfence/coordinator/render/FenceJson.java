package io.quorumfence.coordinator.render;

import io.quorumfence.coordinator.core.FenceAnswer;
import io.quorumfence.coordinator.core.FenceQuestion;
import io.quorumfence.coordinator.core.FenceRequest;
import io.quorumfence.coordinator.core.Verdict;
import io.vertx.core.json.JsonObject;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A fence request's verdict as the API and the history show it. Pure; any thread. */
public final class FenceJson {
    private FenceJson() {}

    public static JsonObject of(FenceRequest request) {
        FenceQuestion question = request.question();
        JsonObject json = new JsonObject()
                .put("id", request.progress().id())
                .put("round", request.progress().round())
                .put("cell", Objects.toString(request.progress().cell(), null))
                .put("host", question.host().value())
                .put("vm", Objects.toString(question.vm(), null))
                .put("reason", request.code());
        if (!request.isOpen()) {
            json.put(
                    "decidedInMs",
                    TimeUnit.NANOSECONDS.toMillis(
                            request.judgedNs() - request.progress().askedNs()));
        }
        if (request.shown() instanceof FenceAnswer.Unproven unproven) {
            Verdict verdict = unproven.verdict();
            return json.put("verdict", verdict.word())
                    .put("detail", verdict.text())
                    .put("evidence", VerdictJson.evidence(verdict.evidence()));
        }
        FenceAnswer.Gone gone = (FenceAnswer.Gone) request.shown();
        String level = gone.claim() == null ? "VM_ABSENT" : gone.claim().level();
        String what = question.vm() == null
                ? "the VMs of host " + question.host() + " are proven stopped"
                : "VM " + question.vm() + " is proven not to run on host " + question.host();
        return json.put("verdict", "ALLOW")
                .put("level", level)
                .put("detail", what)
                .put("evidence", VerdictJson.evidence(gone.evidence()));
    }
}
