package io.quorumfence.agent.core.vmclass;

import io.quorumfence.agent.core.base.AgentContext;
import io.quorumfence.agent.core.base.Out;
import io.quorumfence.agent.core.host.HostView;
import io.quorumfence.agent.core.host.InventoryView;
import io.quorumfence.agent.core.lease.LeaseView;
import io.quorumfence.agent.core.replica.RecordClient;
import io.quorumfence.model.Exemption;
import io.quorumfence.model.command.ReplyCommand;
import io.quorumfence.model.event.JournalEvent;
import io.quorumfence.model.message.HostRefusal;
import io.quorumfence.model.observation.RequestObservation.ClassAsked;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.ChangeResult;
import io.quorumfence.record.RecordChange;
import io.quorumfence.record.RegisterOutcome;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Classes of VMs: takes an operator's wish to the record, and says for this life that it treats a VM as protected
 * again. That word is irrevocable, so it is given only once the record that says so is on tmpfs, where every later
 * process of this life begins with it, and only by a life that has its own end still before it (decision 0042).
 */
public final class VmClasses {
    private final AgentContext context;
    private final RecordClient replica;
    private final HostView local;
    private final LeaseView lease;

    private final DeclaredClasses declared;

    /** Turns of exemptions of which this life is saying that it knows their end. */
    private final Set<Long> hearing = new HashSet<>();

    private VmClasses(
            AgentContext context, RecordClient replica, HostView local, LeaseView lease, DeclaredClasses declared) {
        this.context = context;
        this.replica = replica;
        this.local = local;
        this.lease = lease;
        this.declared = declared;
    }

    public static VmClasses start(
            AgentContext context, RecordClient replica, HostView local, InventoryView inventory, LeaseView lease) {
        return new VmClasses(context, replica, local, lease, new DeclaredClasses(context, replica, inventory, lease));
    }

    public VmClasses copy(
            AgentContext context, RecordClient replica, HostView local, InventoryView inventory, LeaseView lease) {
        VmClasses twin =
                new VmClasses(context, replica, local, lease, declared.copy(context, replica, inventory, lease));
        twin.hearing.addAll(hearing);
        return twin;
    }

    public void asked(ClassAsked asked, long nowNs, Out out) {
        if (!lease.lives(nowNs) || !replica.isRead()) {
            refuse(asked, HostRefusal.AGENT_UNFIT.code(), "host " + context.self() + " has no lease", out);
            return;
        }
        RecordChange change = asked.ignore()
                ? new RecordChange.IgnoreVm(asked.vm(), asked.by(), asked.why())
                : new RecordChange.ProtectVm(asked.vm());
        replica.submit(change, new ClassRequest.ClassWanted(asked), nowNs);
    }

    public void progress(long nowNs) {
        hearProtected(nowNs);
        declared.progress(nowNs);
    }

    private void hearProtected(long nowNs) {
        CellRecord record = replica.known().orElse(null);
        if (record == null || record.exemptions().isEmpty()) {
            return;
        }
        boolean kept = replica.storedVersion() >= record.version();
        if (!kept || !replica.isRead() || !lease.lives(nowNs)) {
            return;
        }
        for (Exemption entry : record.exemptions()) {
            if (!entry.leaving() || hearing.contains(entry.turn())) {
                continue;
            }
            RecordChange heard =
                    new RecordChange.HearProtected(entry.vm(), entry.turn(), context.self(), local.requireLife());
            if (heard.applyTo(record) instanceof ChangeResult.Applied) {
                hearing.add(entry.turn());
                replica.submit(heard, new ClassRequest.HearWanted(entry.vm(), entry.turn()), nowNs);
            }
        }
    }

    public void answered(ClassRequest why, RegisterOutcome outcome, Out out) {
        if (outcome instanceof RegisterOutcome.Decided decided) {
            decided(why, decided.record(), out);
        } else if (outcome instanceof RegisterOutcome.Refused refused) {
            refused(why, refused, out);
        }
    }

    private void decided(ClassRequest why, CellRecord record, Out out) {
        if (why instanceof ClassRequest.HearWanted wanted) {
            hearing.remove(wanted.turn());
            out.event(new JournalEvent.ProtectionHeard(wanted.vm(), wanted.turn()));
        } else if (why instanceof ClassRequest.DeclaredWanted wanted) {
            String now = word(record.exemption(wanted.vm()));
            out.event(new JournalEvent.ClassDecided(
                    wanted.vm(), now, context.self().value(), DeclaredClasses.BY, DeclaredClasses.WHY));
        } else if (why instanceof ClassRequest.ClassWanted wanted) {
            ClassAsked asked = wanted.asked();
            Optional<Exemption> entry = record.exemption(asked.vm());
            String now = word(entry);
            out.event(new JournalEvent.ClassDecided(asked.vm(), now, asked.caller(), asked.by(), asked.why()));
            out.command(new ReplyCommand.ReplyClass(
                    asked.reply(),
                    asked.vm(),
                    now,
                    entry.filter(Exemption::leaving).map(record::awaitedFor).orElse(List.of())));
        }
    }

    private static String word(Optional<Exemption> entry) {
        return entry.map(it -> it.leaving() ? "leaving" : "ignore").orElse("protected");
    }

    private void refused(ClassRequest why, RegisterOutcome.Refused refused, Out out) {
        if (why instanceof ClassRequest.HearWanted wanted) {
            hearing.remove(wanted.turn());
        } else if (why instanceof ClassRequest.ClassWanted wanted) {
            refuse(wanted.asked(), refused.code(), refused.detail(), out);
        }
    }

    private static void refuse(ClassAsked asked, String code, String detail, Out out) {
        out.event(new JournalEvent.RequestRefused("class change of VM " + asked.vm(), code, detail));
        out.command(new ReplyCommand.ReplyRefused(asked.reply(), code, detail, true));
    }
}
