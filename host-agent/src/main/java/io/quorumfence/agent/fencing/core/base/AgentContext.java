package io.quorumfence.agent.fencing.core.base;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.HookMode;
import io.quorumfence.model.HostId;
import io.quorumfence.model.observation.LocalObservation.BlocklistChecked;
import java.util.List;

/** The settings of the process, the state of its hook and its blocklist guard, and the source of operation ids. */
public final class AgentContext {
    private final CellConfig config;
    private final Timing timing;
    private final StartupFacts facts;
    private final List<HostId> hosts;
    private long ids;
    private boolean isDisabled;
    private String hookTrouble = "";
    private BlocklistChecked blocklist = BlocklistChecked.NOTHING;

    public AgentContext(CellConfig config, StartupFacts facts) {
        this.config = config;
        this.facts = facts;
        timing = Timing.of(config);
        hosts = List.copyOf(config.hosts());
    }

    public CellConfig config() {
        return config;
    }

    public Timing timing() {
        return timing;
    }

    public StartupFacts facts() {
        return facts;
    }

    public HostId self() {
        return config.host();
    }

    /** The configured members, in their order. */
    public List<HostId> hosts() {
        return hosts;
    }

    /** Time since the kernel booted. */
    public long uptimeNs(long nowNs) {
        return facts.bootAgeNs() + (nowNs - facts.processStartNs());
    }

    /** Whether an operator has disabled Quorumfence (rule 32). */
    public boolean isDisabled() {
        return isDisabled;
    }

    public void disable(boolean disabled) {
        isDisabled = disabled;
    }

    /** Whether this host takes no part in fencing, by its configuration or because it is disabled. */
    public boolean isShadow() {
        return config.reaction().shadow() || isDisabled;
    }

    public String whyShadow() {
        return isDisabled ? "Quorumfence is disabled" : "mode is shadow";
    }

    /** Whether the hook refuses every start that this agent has not allowed. */
    public boolean asksForEachStart() {
        return config.hook().mode() == HookMode.ENFORCE && hookTrouble.isEmpty();
    }

    /** Why libvirt may start VMs without calling the hook; empty when it calls it. */
    public String hookTrouble() {
        return hookTrouble;
    }

    public void hookChecked(String trouble) {
        hookTrouble = trouble;
    }

    public BlocklistChecked blocklist() {
        return blocklist;
    }

    public void blocklistChecked(BlocklistChecked checked) {
        blocklist = checked;
    }

    /** The guard's digest, or 0 unless the guard sees the disks of every start (rule 28). */
    public int guardDigest() {
        return asksForEachStart() ? blocklist.digest() : 0;
    }

    /** A number that this process has not used before, to match a result with its command. */
    public long nextId() {
        return ++ids;
    }
}
