package io.quorumfence.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.Terms;
import io.quorumfence.model.WatchdogKind;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class TakeoverTimeTest {
    private static final long SECOND = 1_000_000_000L;

    @Test
    void followsThePublishedFormula() {
        // (6 + 1 + 2 * 2) * 1.001 / 0.999 + 3, rounded up
        assertThat(TakeoverTime.ns(terms(6 * SECOND, SECOND, 2 * SECOND, 3 * SECOND), 1000))
                .isEqualTo(14_022_022_023L);
    }

    @Test
    void neverRoundsDown() {
        for (long self = 1; self < 3000; self += 7) {
            for (int rho : new int[] {0, 1, 999, 1000, 83_333, 500_000}) {
                long ns = TakeoverTime.ns(terms(self, 3, 5, 11), rho);
                BigDecimal exact = BigDecimal.valueOf(self + 3 + 10)
                        .multiply(BigDecimal.valueOf(1_000_000 + rho))
                        .divide(BigDecimal.valueOf(1_000_000 - rho), 20, RoundingMode.CEILING)
                        .add(BigDecimal.valueOf(11));
                assertThat(BigDecimal.valueOf(ns)).isGreaterThanOrEqualTo(exact.setScale(0, RoundingMode.DOWN));
                assertThat(BigDecimal.valueOf(ns).subtract(exact)).isBetween(BigDecimal.ZERO, BigDecimal.ONE);
            }
        }
    }

    @Test
    void aSpanThatDoesNotFitIsNever() {
        assertThat(TakeoverTime.ns(terms(Long.MAX_VALUE, 1, 1, 1), 1000)).isEqualTo(TakeoverTime.NEVER);
        assertThat(TakeoverTime.ns(terms(1, 1, Long.MAX_VALUE, 1), 0)).isEqualTo(TakeoverTime.NEVER);
        assertThat(TakeoverTime.NEVER + System.nanoTime()).isPositive();
    }

    @Test
    void refusesARateErrorThatIsNone() {
        assertThatThrownBy(() -> TakeoverTime.ns(terms(1, 1, 1, 1), 1_000_000))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> TakeoverTime.ns(terms(1, 1, 1, 1), -1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theOrdinaryResetIsDueWhenTheWatchdogFires() {
        assertThat(TakeoverTime.ordinaryResetNs(published(Configs.valid(), 5 * SECOND, 1, true), Configs.valid()))
                .isBetween(13 * SECOND, 13_050_000_000L);
    }

    @ParameterizedTest
    @EnumSource(Profile.class)
    void theOrdinaryResetIsNeverDueEarlyWhateverTheKeeperDeviceOrHold(Profile profile) {
        for (int flight : new int[] {1, 3}) {
            CellConfig host =
                    Configs.timed(profile.deadlines(), 1000, Duration.ofSeconds(flight), SelfFenceAction.STOP_VMS);
            for (long timeoutNs = SECOND; timeoutNs <= 60 * SECOND; timeoutNs += SECOND) {
                for (int counts = 1; counts <= 2; counts++) {
                    assertCovers(published(host, timeoutNs, counts, false), 0);
                    Terms leading = published(host, timeoutNs, counts, true);
                    long leadNs = Math.min(timeoutNs, TakeoverTime.leadNs(host));
                    assertCovers(leading, leadNs);
                    assertCovers(leading.withHold(600 * SECOND), leadNs);
                }
                Terms full = published(host, timeoutNs, 1, true);
                Terms lowered = TakeoverTime.lowered(full, host, timeoutNs, SECOND);
                assertCovers(lowered, Math.min(timeoutNs, TakeoverTime.leadNs(host)));
                assertThat(TakeoverTime.ordinaryResetNs(lowered, host))
                        .isLessThanOrEqualTo(TakeoverTime.ordinaryResetNs(full, host));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"FAST, 1, 11", "NORMAL, 1, 17", "NORMAL, 2, 18", "NORMAL, 3, 20", "NORMAL, 5, 24", "PATIENT, 1, 44"})
    void aLowerTimeoutShortensTheWait(Profile profile, long leastSeconds, long seconds) {
        CellConfig host = Configs.timed(profile.deadlines(), 1000, Duration.ofSeconds(1), SelfFenceAction.STOP_VMS);
        long timeoutNs = profile.deadlines().watchdog().toNanos();
        Terms full = published(host, timeoutNs, 1, true);
        Terms lowered = TakeoverTime.lowered(full, host, timeoutNs, leastSeconds * SECOND);
        assertThat(TakeoverTime.ns(lowered, 1000)).isBetween(seconds * SECOND, seconds * SECOND + SECOND / 10);
        assertThat(lowered.withSpansOf(full))
                .as("for a peer that has seen both")
                .isEqualTo(full);
    }

    /** The observer has the default flight time, or a longer one. */
    private static void assertCovers(Terms terms, long leadNs) {
        long resetNs = terms.selfNs() + terms.actNs() - leadNs + terms.watchdogNs();
        for (int flight : new int[] {1, 4}) {
            CellConfig observer = Configs.timed(
                    Profile.NORMAL.deadlines(), 1000, Duration.ofSeconds(flight), SelfFenceAction.STOP_VMS);
            assertThat(TakeoverTime.ordinaryResetNs(terms, observer))
                    .as("%s", terms)
                    .isStrictlyBetween(resetNs + resetNs / 500, TakeoverTime.ns(terms, 1000));
        }
    }

    private static Terms published(CellConfig host, long timeoutNs, int counts, boolean leads) {
        Deadlines d = host.deadlines();
        long marginNs = TakeoverTime.marginNs(host, timeoutNs, counts * timeoutNs, leads);
        return terms(d.self().toNanos(), d.act().toNanos(), counts * timeoutNs, marginNs);
    }

    private static Terms terms(long self, long act, long watchdog, long margin) {
        return new Terms(SelfFenceAction.STOP_VMS, self, act, watchdog, WatchdogKind.DEVICE, true, 2 * SECOND, margin);
    }
}
