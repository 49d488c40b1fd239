package io.quorumfence.agent.fencing.core.fencing;

import io.quorumfence.agent.fencing.core.base.StandingAlert;
import io.quorumfence.agent.fencing.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.SshVerdict;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Status and alerts of fencing. It changes nothing. */
final class FenceReport {
    /** The device is asked without storage, so its answer can be shown long before a claim is possible. */
    private static final StatusMessage.Work REPORTED_OFF =
            new StatusMessage.Work("idle", null, null, List.of(), null, "off", "its fence device reports it off");

    private final FencingContext s;
    private final FencingState known;
    private final Declarations declarations;

    FenceReport(FencingContext s, FencingState known, Declarations declarations) {
        this.s = s;
        this.known = known;
        this.declarations = declarations;
    }

    FenceStatus status(HostId host, Optional<Incarnation> incarnation, long nowNs) {
        return new FenceStatus(
                incarnation.map(joined -> timeRung(host, joined, nowNs)).orElse(null),
                s.hasSsh(host),
                declarations
                        .on(host)
                        .map(declaration -> work(declaration, nowNs))
                        .or(() -> incarnation
                                .filter(joined -> known.devices.reportsOff(host, joined))
                                .map(off -> REPORTED_OFF))
                        .orElse(null),
                known.attempts.refusals().get(host));
    }

    private StatusMessage.TimeMethod timeRung(HostId host, Incarnation incarnation, long nowNs) {
        WatchdogDeadline judged = declarations
                .on(host)
                .filter(declaration -> declaration.work.hasReached(FenceWork.Stage.CLIMBING))
                .map(declaration -> declaration.ladder.time.deadline())
                .orElseGet(() -> known.deadlines.status(host, incarnation));
        return new StatusMessage.TimeMethod(
                judged.possible(),
                judged.reason(),
                judged.possible() ? Math.max(0, ms(judged.opensNs() - nowNs)) : null);
    }

    private static StatusMessage.Work work(Declaration declaration, long nowNs) {
        FenceWork work = declaration.work;
        return new StatusMessage.Work(
                work.stage.name().toLowerCase(Locale.ROOT),
                ms(nowNs - work.sinceNs),
                work.token == null ? 0 : work.token.value(),
                declaration.promises.byPeer().keySet().stream().sorted().toList(),
                declaration
                        .ladder
                        .ssh
                        .evidence()
                        .verdict()
                        .map(SshVerdict::name)
                        .orElse(null),
                declaration.ladder.power.detail(),
                work.detail);
    }

    private static long ms(long ns) {
        return ns / Timing.MILLI;
    }

    void addStormAlerts(List<StandingAlert> alerts) {
        known.attempts.refusals().forEach((host, why) -> {
            if (why.startsWith(StormLimit.CODE) && s.detector.isSuspected(host)) {
                alerts.add(new StandingAlert(AlertCode.STORM_GUARD, host, host + " is not being fenced: " + why + "."));
            }
        });
    }
}
