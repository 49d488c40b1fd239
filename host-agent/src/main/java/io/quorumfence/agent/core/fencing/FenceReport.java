package io.quorumfence.agent.core.fencing;

import io.quorumfence.agent.core.base.StandingAlert;
import io.quorumfence.agent.core.base.Timing;
import io.quorumfence.model.HostId;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.wire.api.StatusMessage;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Status and alerts of fencing. It changes nothing. */
final class FenceReport {
    private FenceReport() {}

    static FenceStatus status(FencingState s, HostId host, Optional<Incarnation> life, long nowNs) {
        return new FenceStatus(
                life.map(known -> timeRung(s, host, known, nowNs)).orElse(null),
                Ladder.hasSsh(s, host),
                work(s, host, nowNs),
                s.lastRefusal.get(host));
    }

    private static StatusMessage.TimeRung timeRung(FencingState s, HostId host, Incarnation life, long nowNs) {
        FenceWork work = s.works.get(host);
        TimeProof.Judgement judged = work != null && work.stage.ordinal() >= FenceWork.Stage.CLIMBING.ordinal()
                ? TimeProof.judge(s, work, nowNs)
                : TimeProof.outlook(s, host, life);
        return new StatusMessage.TimeRung(
                judged.possible(),
                judged.reason(),
                judged.possible() ? Math.max(0, ms(judged.opensNs() - nowNs)) : null);
    }

    private static StatusMessage.@Nullable Work work(FencingState s, HostId host, long nowNs) {
        FenceWork work = s.works.get(host);
        if (work == null) {
            return null;
        }
        return new StatusMessage.Work(
                work.stage.name().toLowerCase(Locale.ROOT),
                ms(nowNs - work.sinceNs),
                work.token == null ? 0 : work.token.value(),
                work.promises.keySet().stream().sorted().toList(),
                work.sshVerdict == null ? null : work.sshVerdict.name(),
                work.power.detail,
                work.detail);
    }

    private static long ms(long ns) {
        return ns / Timing.MILLI;
    }

    static void powerAlerts(FencingState s, List<StandingAlert> alerts) {
        s.powerTrouble.forEach((host, why) -> {
            if (!why.isEmpty()) {
                alerts.add(new StandingAlert(
                        AlertCode.POWER_DEVICE, host, "Power fencing would fail for " + host + ": " + why + "."));
            }
        });
        s.powerLooks
                .wrong()
                .forEach(host -> alerts.add(new StandingAlert(
                        AlertCode.POWER_DEVICE,
                        host,
                        "The fence device of " + host
                                + " reports it as off, but it is sending heartbeats. Check the device's address and"
                                + " plug. Power fencing skips this host until the device reports it as on.")));
    }

    static void stormAlerts(FencingState s, List<StandingAlert> alerts) {
        s.lastRefusal.forEach((host, why) -> {
            if (why.startsWith(StormLimit.CODE) && s.detector.isSuspected(host)) {
                alerts.add(new StandingAlert(AlertCode.STORM_GUARD, host, host + " is not being fenced: " + why + "."));
            }
        });
    }
}
