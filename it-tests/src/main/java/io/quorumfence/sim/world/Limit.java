package io.quorumfence.sim.world;

import java.util.Locale;

/** The only reasons for which the oracle excuses a VM that stays down or is stopped. Each is a row of excuses.md. */
public enum Limit {
    NO_STORAGE_MAJORITY,
    TOO_FEW_HOSTS,
    SLOW_STORAGE_WITHOUT_PEERS,
    NO_END_PROMISED,
    STORM_LIMIT,
    BLOCKLIST_TIMEOUT,
    ON_HOLD,
    FROZEN,
    LAST_HOST,
    POWER_INTENT_OPEN,
    VM_ON_LATCHED_HOST,
    NO_DESTINATION,
    CATALOG_BEHIND,
    CHAIN_IN_DOUBT,
    TIED_TO_HOST,
    DISK_IN_USE,
    START_FAILED,
    HOOK_DEADLINE,
    PERMIT_OUTLIVES_VM,
    BUSY_RECORD,
    CUT_OFF,
    AGENT_STALLED,
    KEEPER_STALLED,
    EARLY_FENCING,
    DISK_LOST,
    WRONG_CONFIRMATION;

    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
