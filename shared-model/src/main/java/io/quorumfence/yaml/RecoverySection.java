package io.quorumfence.yaml;

import io.quorumfence.config.DurationText;
import io.quorumfence.config.RecoverySettings;
import io.quorumfence.config.RecoverySettings.Mode;
import io.quorumfence.config.RecoverySettings.ReturnVms;
import io.quorumfence.model.recovery.RecoveryCalls.Transport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads the section {@code recovery}, which is the same in coordinator.yaml and in the cell file. */
public final class RecoverySection {
    private final YamlSection section;
    private final Map<String, Object> given = new LinkedHashMap<>();
    private final RecoverySettings settings;

    private RecoverySection(YamlSection section) {
        this.section = section;
        RecoverySettings standard = RecoverySettings.standard(Mode.OFF);
        RecoverySettings.Moves moves = standard.moves();
        settings = new RecoverySettings(
                word("mode", standard.mode(), Mode.values()),
                number("reserveMemoryMiB", standard.reserveMemoryMiB(), 0, 1 << 24),
                number("memoryCommitPercent", standard.memoryCommitPercent(), 1, 1_000),
                duration("slowStorage", standard.slowStorage(), Duration.ofMillis(10), Duration.ofMinutes(1)),
                word("migrationTransport", standard.migrationTransport(), Transport.values()),
                noted("migrationPlane", section.text("migrationPlane").orElse(standard.migrationPlane())),
                flag("migrationUnsafe", standard.migrationUnsafe()),
                new RecoverySettings.Moves(
                        word("returnVms", moves.returnVms(), ReturnVms.values()),
                        duration("stableFor", moves.stableFor(), Duration.ofSeconds(10), Duration.ofHours(24)),
                        flag("migrateAtShutdown", moves.migrateAtShutdown()),
                        duration(
                                "migrationMaxPause", moves.maxPause(), Duration.ofMillis(100), Duration.ofMinutes(1))));
    }

    /** Empty if recovery is off. */
    public static Optional<RecoverySettings> read(YamlSection section) {
        return Optional.of(new RecoverySection(section).settings).filter(read -> read.mode() != Mode.OFF);
    }

    /** The keys that the section has, checked, and with their values in the usual spelling. */
    public static Map<String, ?> keys(YamlSection section) {
        return new RecoverySection(section).given;
    }

    private <E extends Enum<E>> E word(String key, E fallback, E[] constants) {
        E value = section.choice(key, fallback, YamlSection.words(constants));
        noted(key, value.name().toLowerCase(Locale.ROOT));
        return value;
    }

    private int number(String key, int fallback, int min, int max) {
        int value = section.number(key, fallback, min, max);
        noted(key, (long) value); // as the parser gives numbers
        return value;
    }

    private boolean flag(String key, boolean fallback) {
        return noted(key, section.flag(key, fallback));
    }

    private Duration duration(String key, Duration fallback, Duration min, Duration max) {
        Duration value = section.duration(key, fallback, min, max);
        noted(key, DurationText.of(value));
        return value;
    }

    private <T> T noted(String key, T value) {
        if (section.has(key)) {
            given.put(key, value);
        }
        return value;
    }
}
