package io.quorumfence.agent.vm.core.migration;

import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob;
import io.quorumfence.agent.vm.host.port.Hypervisor.MigrationJob.State;
import io.quorumfence.model.message.Phrases;
import io.quorumfence.model.recovery.MigrationReport;
import io.quorumfence.model.recovery.RecoveryCalls.Migrate;
import io.quorumfence.model.recovery.VmFailure.Abort;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides how much one migration may pause and throttle its guest, and when it is aborted. */
public final class MigrationSupervisor {

    /** No guest stays throttled by more than this for a minute. */
    public static final int THROTTLE_LIMIT_PERCENT = 80;
    /** With a look that is late and an abort that needs a second try, this stays below the promised minute. */
    private static final long THROTTLED_MS = 40_000;

    private static final long THROTTLED_IN_VAIN_MS = 15_000;
    private static final long SILENT_MS = 30_000;
    private static final long ABORT_AGAIN_MS = 5_000;

    /** A destination needs minutes to allocate the huge pages of a large guest, which runs unharmed meanwhile. */
    private static final long PREPARE_MS = 600_000;

    /** A migration with this gain sends at most four times its backlog, and needs no more than a mild throttle. */
    private static final double GOOD_GAIN = 0.25;

    private static final int MILD_THROTTLE_PERCENT = 50;

    /** qemu 7.2 raises the throttle only after two passes. So the stall limit grows with passes longer than this. */
    private static final long PASS_MS = 20_000;

    private static final long STALL_FACTOR_MAX = 15;
    private static final int PAUSE_STEPS = 4;
    private static final long NEVER = Long.MAX_VALUE;

    /** libvirt's clock is another one, and an agent notes its migrations only once a second. */
    private static final long JOB_SLACK_MS = 10_000;

    private final Migrate order;
    private Optional<String> cancelled = Optional.empty();
    private final long knownMs;
    private final boolean isAdopted;
    private @Nullable MigrationProgress progress;
    private long answeredMs;
    private long throttleRaisedMs;
    private long throttledSinceMs = NEVER;
    private long switchingSinceMs = NEVER;
    private int throttleLimitPercent;
    private long firstAbortedMs = NEVER;
    private long abortedMs = NEVER;
    private @Nullable String abortReason;

    /**
     * @param isAdopted an earlier agent process began the migration
     * @param knownMs when that process last supervised it, or else when this one began it
     */
    public MigrationSupervisor(Migrate order, boolean isAdopted, long knownMs, long nowMs) {
        this.order = order;
        this.isAdopted = isAdopted;
        this.knownMs = knownMs;
        answeredMs = nowMs;
        throttleRaisedMs = nowMs;
    }

    public Optional<MigrationStep> step(MigrationJob found, long nowMs) {
        MigrationJob job = isAnothersJob(found, nowMs) ? MigrationJob.of(State.NONE) : found;
        if (isAdopted && job.state() == State.NONE) {
            return Optional.of(new MigrationStep.Ended());
        }
        observe(job, nowMs);
        if (switchingSinceMs != NEVER) {
            long pausedMs = nowMs - switchingSinceMs;
            long ownersMs = progress == null ? 0 : SILENT_MS + progress.job().allowedPauseMs();
            String why = Abort.unreached(order.destination())
                    + " in time: the switch-over hung, and the guest was paused for ";
            return pausedMs < Math.max(switchOverLimitMs(order), ownersMs)
                    ? Optional.empty()
                    : abort(why + Phrases.roughly(pausedMs), nowMs);
        }
        return abortReason()
                .or(() -> cancelled)
                .or(() -> reasonToAbort(nowMs))
                .map(why -> abort(why, nowMs))
                .orElseGet(() ->
                        job.totalBytes() > 0 ? throttleLimit(nowMs).or(() -> longerPause(nowMs)) : Optional.empty());
    }

    public void cancel(String why) {
        cancelled = Optional.of(why);
    }

    /** After this time a switch-over hangs, and only closing its connections lets the guest run again. */
    public static long switchOverLimitMs(Migrate order) {
        return SILENT_MS + order.limitsOrDefault().maxPauseMs();
    }

    /** Why this agent has aborted the migration. */
    public Optional<String> abortReason() {
        return Optional.ofNullable(abortReason);
    }

    /** Whether neither the aborts nor the closing of its connections have ended the migration. */
    public boolean ignoresAbort(long nowMs) {
        return firstAbortedMs <= nowMs - SILENT_MS;
    }

    public boolean isBlocked(long nowMs) {
        return switchingSinceMs != NEVER || (progress != null && nowMs - progress.flowedMs() >= ABORT_AGAIN_MS);
    }

    /** Empty until the migration sends memory. */
    public Optional<MigrationReport.Transfer> transfer(long usedBytes, long nowMs) {
        return Optional.ofNullable(progress)
                .map(known -> new MigrationReport.Transfer(
                        order.vm(),
                        known.job().totalBytes(),
                        known.job().remainingBytes(),
                        known.job().sentBytes(),
                        known.bytesPerSecond(),
                        known.job().dirtyBytesPerSecond(),
                        known.job().throttlePercent(),
                        known.job().allowedPauseMs(),
                        known.job().elapsedMs(),
                        nowMs - known.progressMs(),
                        known.leftMs(usedBytes).orElse(null)));
    }

    /** An owner's migration began before this one was ordered, or after the adopted one had ended. */
    private boolean isAnothersJob(MigrationJob job, long nowMs) {
        long laterMs = nowMs - job.elapsedMs() - knownMs;
        return progress == null && job.state() == State.COPYING && (isAdopted ? laterMs : -laterMs) > JOB_SLACK_MS;
    }

    private void observe(MigrationJob job, long nowMs) {
        if (job.state() == State.UNKNOWN) {
            return;
        }
        answeredMs = nowMs;
        switchingSinceMs = job.state() == State.SWITCHING ? Math.min(switchingSinceMs, nowMs) : NEVER;
        if (job.totalBytes() == 0) {
            return;
        }
        if (job.throttlePercent() > THROTTLE_LIMIT_PERCENT) {
            // Nobody knows for how long an adopted migration has been throttled.
            throttledSinceMs = Math.min(throttledSinceMs, isAdopted && progress == null ? nowMs - THROTTLED_MS : nowMs);
        }
        if (progress == null || job.sentBytes() < progress.job().sentBytes()) {
            progress = new MigrationProgress(job, nowMs);
            return;
        }
        if (job.throttlePercent() > progress.job().throttlePercent()) {
            throttleRaisedMs = nowMs;
        }
        progress.observe(job, nowMs);
    }

    private Optional<String> reasonToAbort(long nowMs) {
        if (progress == null) {
            String unready = Abort.unready(order.destination()) + " for the VM after " + Phrases.roughly(PREPARE_MS);
            return silence(nowMs).or(() -> Optional.of(unready).filter(why -> nowMs - knownMs >= PREPARE_MS));
        }
        long stalledMs = nowMs - progress.progressMs();
        long throttledMs = throttledSinceMs == NEVER ? 0 : nowMs - throttledSinceMs;
        if (throttledMs >= THROTTLED_MS || Math.min(throttledMs, stalledMs) >= THROTTLED_IN_VAIN_MS) {
            return Optional.of("it did not finish although the guest was throttled by "
                    + progress.job().throttlePercent() + " %" + rates(progress));
        }
        if (answeredMs != nowMs) {
            return silence(nowMs);
        }
        long stallMs = order.limitsOrDefault().stallMs();
        long blockedMs = nowMs - progress.flowedMs();
        if (blockedMs >= Math.min(stallMs, SILENT_MS)) {
            return Optional.of(Abort.unreached(order.destination()) + " for " + Phrases.roughly(blockedMs));
        }
        double factor = Math.max(1, Math.min(STALL_FACTOR_MAX, (double) progress.passMs() / PASS_MS));
        // Only a VM that has to leave waits for the throttle to take effect.
        boolean waitsForThrottle = stallMs >= Migrate.Limits.DRAIN.stallMs()
                && Math.min(stalledMs, nowMs - throttleRaisedMs) < factor * stallMs;
        return stalledMs >= stallMs && !waitsForThrottle
                ? Optional.of("it made no progress for " + Phrases.roughly(stalledMs) + rates(progress))
                : Optional.empty();
    }

    private Optional<String> silence(long nowMs) {
        return Optional.of("libvirt did not report its progress for " + Phrases.roughly(SILENT_MS))
                .filter(why -> nowMs - answeredMs >= SILENT_MS);
    }

    private static String rates(MigrationProgress progress) {
        return String.format(
                Locale.ROOT,
                " (the guest changed %.1f MiB/s of memory, the migration sent %.1f MiB/s, and a pause of %d ms was"
                        + " allowed)",
                progress.job().dirtyBytesPerSecond() / 1048576.0,
                progress.bytesPerSecond() / 1048576.0,
                progress.job().allowedPauseMs());
    }

    private Optional<MigrationStep> abort(String why, long nowMs) {
        if (abortReason == null) {
            abortReason = why;
            firstAbortedMs = nowMs;
        } else if (nowMs - abortedMs < ABORT_AGAIN_MS) {
            return Optional.empty();
        }
        boolean disconnect = abortedMs != NEVER || switchingSinceMs != NEVER;
        abortedMs = nowMs;
        return Optional.of(new MigrationStep.Abort(abortReason, disconnect));
    }

    /**
     * qemu raises the throttle as long as the guest changes half as much as is sent, qemu 10 every 10 s. That would
     * stall a guest whose migration finishes anyway, and force an abort.
     */
    private Optional<MigrationStep> throttleLimit(long nowMs) {
        int now = progress == null ? 0 : progress.job().throttlePercent();
        if (progress == null || now < MILD_THROTTLE_PERCENT || now > THROTTLE_LIMIT_PERCENT) {
            return Optional.empty();
        }
        boolean isHeld = throttleLimitPercent > 0 && throttleLimitPercent < MigrationStep.LimitThrottle.NONE;
        int limit = MigrationStep.LimitThrottle.NONE;
        if (progress.isGaining() && (isHeld || progress.passMs() / progress.gain() > THROTTLED_MS / 2.0)) {
            limit = progress.gain() >= GOOD_GAIN ? now : THROTTLE_LIMIT_PERCENT;
        } else if (isHeld
                && nowMs - progress.progressMs() < order.limitsOrDefault().stallMs() / 2) {
            limit = THROTTLE_LIMIT_PERCENT;
        }
        boolean isNew = limit != throttleLimitPercent;
        throttleLimitPercent = limit;
        return isNew ? Optional.of(new MigrationStep.LimitThrottle(limit)) : Optional.empty();
    }

    /** The pause is longest after half the stall limit, or at the throttle's limit. An owner's longer pause stays. */
    private Optional<MigrationStep> longerPause(long nowMs) {
        if (progress == null) {
            return Optional.empty();
        }
        Migrate.Limits limits = order.limitsOrDefault();
        long byStall = 2 * PAUSE_STEPS * (nowMs - progress.progressMs()) / limits.stallMs();
        long byThrottle = PAUSE_STEPS * progress.job().throttlePercent() / THROTTLE_LIMIT_PERCENT;
        long step = Math.min(PAUSE_STEPS, Math.max(byStall, byThrottle));
        long firstMs = Math.min(MigrationJob.DEFAULT_PAUSE_MS, limits.maxPauseMs());
        long pauseMs = firstMs + (limits.maxPauseMs() - firstMs) * step / PAUSE_STEPS;
        return step > 0 && pauseMs > progress.job().allowedPauseMs()
                ? Optional.of(new MigrationStep.AllowPause(pauseMs))
                : Optional.empty();
    }
}
