package io.quorumfence.coordinator.config;

import io.quorumfence.coordinator.core.recovery.RecoverySettings;
import io.quorumfence.coordinator.core.recovery.RecoverySettings.Mode;
import io.quorumfence.model.recovery.RecoveryCalls;
import io.quorumfence.yaml.YamlSection;
import java.time.Duration;
import java.util.Optional;

/** Reads the {@code recovery} section of a cell. */
final class RecoverySection {
    private RecoverySection() {}

    /** Empty if recovery is off. */
    static Optional<RecoverySettings> read(YamlSection section) {
        RecoverySettings standard = RecoverySettings.standard(Mode.OFF);
        RecoverySettings settings = new RecoverySettings(
                section.choice("mode", standard.mode(), YamlSection.words(Mode.values())),
                section.number("reserveMemoryMiB", standard.reserveMemoryMiB(), 0, 1 << 24),
                section.number("memoryCommitPercent", standard.memoryCommitPercent(), 1, 1_000),
                section.duration("slowStorage", standard.slowStorage(), Duration.ofMillis(10), Duration.ofMinutes(1)),
                section.choice(
                        "migrationTransport",
                        standard.migrationTransport(),
                        YamlSection.words(RecoveryCalls.Transport.values())),
                section.text("migrationPlane").orElse(standard.migrationPlane()),
                section.flag("migrationUnsafe", standard.migrationUnsafe()),
                new RecoverySettings.Moves(
                        section.choice(
                                "returnVms",
                                standard.moves().returnVms(),
                                YamlSection.words(RecoverySettings.ReturnVms.values())),
                        section.duration(
                                "stableFor",
                                standard.moves().stableFor(),
                                Duration.ofSeconds(10),
                                Duration.ofHours(24)),
                        section.flag("migrateAtShutdown", standard.moves().migrateAtShutdown()),
                        section.duration(
                                "migrationMaxPause",
                                standard.moves().maxPause(),
                                Duration.ofMillis(100),
                                Duration.ofMinutes(1))));
        return settings.mode() == Mode.OFF ? Optional.empty() : Optional.of(settings);
    }
}
