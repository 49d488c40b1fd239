package io.quorumfence.agent.fencing.core.host;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.base.StartupFacts;
import io.quorumfence.model.VmId;
import io.quorumfence.model.command.LocalCommand;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * The VMs that must not start here without a new permit, because this host may have told others that they are absent.
 * The barriers are stored on tmpfs, where some special ids also serve as markers for the next agent process.
 */
public final class StartBarriers {
    /** Upper half of the UUID of a barrier that is no VM but the marker of an idle host's promise. */
    public static final long IDLE_MARKER = 0x1d1e;

    /** The same for the marker of a permit that this host has given up; the lower half is its number. */
    public static final long PERMIT_MARKER = 0xe4d;

    /** The marker of a hold: the next agent keeps the long lease that it finds. */
    public static final VmId HOLD_MARKER = new VmId(new UUID(0x401d, 0));

    private static final int DROPS_AT_ONCE = 200;

    private final StartupFacts facts;

    private final Set<VmId> barred = new HashSet<>();

    public StartBarriers(AgentContext context) {
        facts = context.facts();
        resume();
    }

    private void resume() {
        barred.addAll(facts.barriers());
        barred.removeIf(barrier -> isIdleMarker(barrier) || isPermitMarker(barrier) || barrier.equals(HOLD_MARKER));
    }

    public static boolean isIdleMarker(VmId barrier) {
        return barrier.value().getMostSignificantBits() == IDLE_MARKER;
    }

    public static boolean isPermitMarker(VmId barrier) {
        return barrier.value().getMostSignificantBits() == PERMIT_MARKER;
    }

    public boolean contains(VmId vm) {
        return barred.contains(vm);
    }

    /** The barred VMs, without the quarantine's barrier, which names none. */
    public Set<VmId> vms() {
        Set<VmId> vms = new HashSet<>(barred);
        vms.remove(Quarantine.ANY);
        return vms;
    }

    public void add(VmId vm) {
        barred.add(vm);
    }

    /** Removes the barriers of VMs that nothing here concerns any more. */
    public void dropIf(Predicate<VmId> hasLeft, Out out) {
        // The queue of writes to tmpfs is bounded, and an earlier release may have left thousands.
        for (VmId vm :
                vms().stream().filter(hasLeft).sorted().limit(DROPS_AT_ONCE).toList()) {
            barred.remove(vm);
            out.command(new LocalCommand.DropBarrier(vm));
        }
    }

    public void lift(VmId vm, Out out) {
        barred.remove(vm);
        out.command(new LocalCommand.LiftBarrier(vm));
    }
}
