package io.quorumfence.coordinator.config;

import io.quorumfence.config.RecoverySettings;
import io.quorumfence.coordinator.access.AccessConfig;
import io.quorumfence.coordinator.access.Role;
import io.quorumfence.model.CellId;
import java.util.Map;

/** Variants of a coordinator's configuration for tests. */
public final class Configs {
    /** Neither TLS nor tokens, and every caller may operate. */
    public static final AccessConfig OPEN =
            new AccessConfig(null, null, null, Map.of(), Role.OPERATE, AccessConfig.DEFAULT_REQUESTS_PER_SECOND);

    /** What a file without the section gets. */
    public static final AccessConfig BARE =
            new AccessConfig(null, null, null, Map.of(), Role.READ, AccessConfig.DEFAULT_REQUESTS_PER_SECOND);

    private Configs() {}

    public static CoordinatorConfig with(CoordinatorConfig base, AccessConfig access) {
        return new CoordinatorConfig(
                base.listen(),
                base.cells(),
                base.siblingsRequired(),
                base.tls(),
                base.history(),
                base.permitTtl(),
                base.throttle(),
                base.polling(),
                base.limits(),
                access,
                base.recovery(),
                base.cloudStack(),
                base.receivers());
    }

    public static CoordinatorConfig recovering(CoordinatorConfig base, Map<CellId, RecoverySettings> recovery) {
        return new CoordinatorConfig(
                base.listen(),
                base.cells(),
                base.siblingsRequired(),
                base.tls(),
                base.history(),
                base.permitTtl(),
                base.throttle(),
                base.polling(),
                base.limits(),
                base.access(),
                recovery,
                base.cloudStack(),
                base.receivers());
    }
}
