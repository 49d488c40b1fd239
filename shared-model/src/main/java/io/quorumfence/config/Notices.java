package io.quorumfence.config;

import io.quorumfence.model.SelfFenceAction;
import io.quorumfence.model.WatchdogKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Warns the operator at every start of settings that are valid but risky or slow, one line each. Pure; any thread. */
public final class Notices {
    /** Few hosts are down sooner. */
    private static final Duration SHUTDOWN = Duration.ofSeconds(30);

    private Notices() {}

    /** @param loopback whether hosts are plain processes of one machine */
    public static List<String> of(CellConfig config, TimeBudget budget, Profile profile, boolean loopback) {
        List<String> notices = new ArrayList<>();
        if (loopback) {
            notices.add("libvirt.accept: loopback-demo; hosts and VMs are plain processes of one machine, which"
                    + " protects nothing and is for a demonstration only");
        }
        time(config, budget, profile, notices);
        int storages = config.storages().size();
        if (storages % 2 == 0) {
            notices.add("storages: " + storages + " storages tolerate no more failures than " + (storages - 1)
                    + "; use an odd number");
        }
        config.members().stream()
                .filter(member -> member.ssh().isEmpty()
                        && !member.removed()
                        && config.members().size() > 1)
                .forEach(member -> notices.add(
                        "members: " + member.host() + " has no ssh section, so its peers cannot fence it over SSH"));
        return notices;
    }

    private static void time(CellConfig config, TimeBudget budget, Profile profile, List<String> notices) {
        String name = profile.name().toLowerCase(java.util.Locale.ROOT);
        if (config.reaction().shadow()) {
            notices.add("mode: shadow; the agent only reports what it would do, and this host is never fenced"
                    + " by time");
        } else if (!config.reaction().on()) {
            notices.add("selfFence.reaction: off; this host is never fenced by time");
        } else if (!config.action().isEnforceable()) {
            notices.add(
                    "selfFence.action: " + config.action().word() + " stops no VM; this host is never fenced by time");
        } else if (config.watchdog() == WatchdogKind.NONE) {
            notices.add("watchdog.kind: none; this host is never fenced by time");
        } else if (budget.isLonger()) {
            notices.add("deadlines: a failover by time takes up to " + DurationText.of(budget.inForce())
                    + "; with profile " + name + " alone it takes " + DurationText.of(budget.published()));
        }
        if (config.action() == SelfFenceAction.GRACEFUL_REBOOT
                && config.deadlines().act().compareTo(SHUTDOWN) < 0) {
            notices.add("deadlines.act: " + DurationText.of(config.deadlines().act())
                    + " is short for an orderly shutdown; the watchdog resets a host that takes longer");
        }
        if (config.watchdog() == WatchdogKind.SOFTDOG) {
            notices.add("watchdog.accept: softdog; a locked-up CPU can keep it from resetting this host");
        }
        if (config.rhoPpm() > DeadlineRules.RHO_PUBLISHED_PPM) {
            notices.add("rho: " + config.rhoPpm() + " ppm; the profiles' failover times hold for up to "
                    + DeadlineRules.RHO_PUBLISHED_PPM);
        }
    }
}
