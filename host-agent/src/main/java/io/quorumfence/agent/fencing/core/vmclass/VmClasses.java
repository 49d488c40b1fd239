package io.quorumfence.agent.fencing.core.vmclass;

import io.quorumfence.agent.fencing.core.base.AgentContext;
import io.quorumfence.agent.fencing.core.base.Out;
import io.quorumfence.agent.fencing.core.host.HostView;
import io.quorumfence.agent.fencing.core.host.InventoryView;
import io.quorumfence.agent.fencing.core.lease.LeaseView;
import io.quorumfence.agent.fencing.core.replica.RecordClient;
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
 * Changes a VM between protected and ignored in the cell record. A proof on this host covers a VM that is protected
 * again only after this incarnation has confirmed the change. It cannot take that back, so it confirms only while it
 * has its lease, and after the record is on tmpfs, where every later agent process finds it (decision 0042).
 */
public final class VmClasses {
    private final AgentContext context;
    private final RecordClient replica;
    private final HostView local;
    private final LeaseView lease;

    private final DeclaredClasses declared;

    /** Turns of exemptions of which this incarnation is saying that it knows their end. */
    private final Set<Long> hearing = new HashSet<>();

    public VmClasses(
            AgentContext context, RecordClient replica, HostView local, InventoryView inventory, LeaseView lease) {
        this.context = context;
        this.replica = replica;
        this.local = local;
        this.lease = lease;
        declared = new DeclaredClasses(context, replica, inventory, lease);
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
            RecordChange heard = new RecordChange.HearProtected(
                    entry.vm(), entry.turn(), context.self(), local.requireIncarnation());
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
