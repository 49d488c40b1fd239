package io.quorumfence.lab.chaos;

/**
 * A scenario of {@link CommandRound}s, with recovery and the enforcing hook.
 *
 * @param minutes for how long new rounds begin; 0 plays one
 */
public record CommandCampaign(long seed, int hosts, int minutes) implements Campaign {
    private static final int SEED_MAX = 999_999_999;

    public CommandCampaign {
        ChaosCampaign.requireRange("--seed", seed, 0, SEED_MAX);
        ChaosCampaign.requireRange("--hosts", hosts, 2, 9);
        ChaosCampaign.requireRange("--minutes", minutes, 0, ChaosCampaign.MINUTES_MAX);
    }

    @Override
    public String command() {
        return "./qf lab chaos --commands --minutes " + minutes + " --seed " + seed + " --hosts " + hosts;
    }

    @Override
    public String readme() {
        return "# Random libvirt commands from seed " + seed + "\nWritten by `" + command() + "`.\n";
    }

    @Override
    public String scenario() {
        return """
                tier: nightly
                hosts: %d
                profile: normal
                recovery: restart
                settings: {hook: {mode: enforce}}
                steps:
                  - random-commands: {seed: %d, for: %ds}
                expect:
                  resets: none
                """.formatted(hosts, seed, 60 * minutes);
    }
}
