package io.quorumfence.wire;

import io.quorumfence.model.Beat;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.Incarnation;
import io.quorumfence.model.Terms;
import io.quorumfence.model.VmId;
import io.quorumfence.model.VmList;
import io.quorumfence.model.recovery.BeatMarks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Encodes a beat for a storage. A VM list that does not fit is cut and flagged as incomplete, so that readers assume
 * any VM (rule 13). The obeyed fence claim stands at the end, and only if there is one: all other beats thus stay
 * readable for an older version, which takes a payload as a whole or not at all.
 */
final class BeatCodec implements PayloadCodec<BeatCodec.Marked> {
    /** In format 1. */
    static final int VMS_MAX = 200;
    /** The most that a beat takes besides the ids of its VMs, rounded up. */
    static final int HEAD = 256;

    private static final int ID_BYTES = 16;
    /** The flag and the count in front of the ids, and the obeyed claim behind them, at their longest. */
    private static final int AROUND_IDS = 1 + 2 + 10;

    private final int most;
    private final int payloadRoom;

    /** A beat with the unconfirmed catalog changes that travel at the end of its VM list. */
    record Marked(Beat beat, BeatMarks marks) {}

    BeatCodec(int most, int blockBytes) {
        this.most = most;
        payloadRoom = blockBytes - BlockFrame.OVERHEAD;
    }

    /** The marks get the room that the VMs leave. */
    @Override
    public void write(Payload.Writer to, Marked marked) {
        Beat beat = marked.beat();
        to.text(beat.host().value());
        TermsCodec.write(to, beat.incarnation());
        Codes.PHASE.write(to, beat.phase());
        to.number(beat.sequence());
        to.number(beat.recordVersion());
        to.number(beat.membership());
        to.number(beat.epoch());
        TermsCodec.write(to, beat.terms());
        List<VmId> vms = beat.vms().vms();
        boolean fits = vms.size() <= most;
        List<VmId> kept = fits ? vms : vms.subList(0, most);
        List<UUID> tail =
                MarkTail.of(marked.marks(), (payloadRoom - to.length() - AROUND_IDS) / ID_BYTES - kept.size());
        to.flag(beat.vms().complete() && fits);
        to.number(kept.size() + tail.size());
        kept.forEach(vm -> to.uuid(vm.value()));
        tail.forEach(to::uuid);
        beat.obeyed().ifPresent(token -> to.number(token.value()));
    }

    @Override
    public Marked read(Payload.Reader from) {
        HostId host = new HostId(from.text());
        Incarnation incarnation = TermsCodec.readIncarnation(from);
        HostPhase phase = Codes.PHASE.read(from);
        long sequence = from.number();
        long recordVersion = from.number();
        int membership = from.small();
        long epoch = from.number();
        Terms terms = TermsCodec.read(from);
        boolean complete = from.flag();
        List<UUID> elements = readElements(from);
        Optional<FenceToken> obeyed = from.hasMore() ? Optional.of(new FenceToken(from.number())) : Optional.empty();
        int tail = MarkTail.start(elements);
        VmList vms =
                new VmList(elements.subList(0, tail).stream().map(VmId::new).toList(), complete);
        return new Marked(
                new Beat(host, incarnation, phase, sequence, recordVersion, membership, epoch, terms, vms, obeyed),
                MarkTail.read(elements.subList(tail, elements.size())));
    }

    private static List<UUID> readElements(Payload.Reader from) {
        int count = from.count();
        List<UUID> elements = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            elements.add(from.uuid());
        }
        return elements;
    }
}
