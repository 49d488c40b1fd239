package io.quorumfence.wire;

import io.quorumfence.config.CellConfig;
import io.quorumfence.config.Member;
import io.quorumfence.model.HostId;
import io.quorumfence.model.HostPhase;
import io.quorumfence.model.LeaseHandover;
import io.quorumfence.model.PlaneId;
import io.quorumfence.model.Promise;
import io.quorumfence.quorum.Quorum;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Encodes what the stand-in needs to renew the lease, for {@code stand_in_brief.c}. It contains the MAC keys. */
public final class StandInCodec {
    private static final int PLANES_MAX = 8;

    private final CellConfig config;
    private final MacKeys keys;
    private final int port;
    private final Function<String, byte[]> addressBytes;
    private final List<PlaneId> planes;

    /** @param addressBytes gives the 4 or 16 bytes of an address literal */
    public StandInCodec(CellConfig config, MacKeys keys, int port, Function<String, byte[]> addressBytes) {
        this.config = config;
        this.keys = keys;
        this.port = port;
        this.addressBytes = addressBytes;
        planes = config.planes().stream().limit(PLANES_MAX).toList();
    }

    /** The stand-in numbers its peers in this order. */
    public List<Member> peers() {
        return config.members().stream()
                .filter(member -> !member.host().equals(config.host()))
                .toList();
    }

    public byte[] encode(LeaseHandover handover) {
        Payload.Writer to = new Payload.Writer();
        to.number(handover.life().counter());
        to.number(handover.membership());
        to.number(handover.leaseNs());
        to.number(handover.actNs());
        to.number(config.deadlines().beat().toNanos());
        to.number(handover.patienceNs());
        int counted = (int) handover.members().stream().filter(handover::counts).count();
        to.number(Quorum.majority(counted) - 1L);
        to.flag(handover.acknowledges());
        writeRequest(to, handover);
        writeCell(to);
        List<Member> peers = peers();
        to.number(peers.size());
        for (Member peer : peers) {
            writeHost(to, peer);
            to.flag(handover.counts(peer.host()));
            Optional<Promise> bar = widestBar(handover, peer.host());
            to.number(bar.map(Promise::suspectCounter).orElse(0L));
            to.number(bar.map(found -> found.token().value()).orElse(0L));
        }
        return to.toBytes();
    }

    private static Optional<Promise> widestBar(LeaseHandover handover, HostId host) {
        return handover.barred().stream()
                .filter(bar -> bar.suspect().equals(host))
                .max(Comparator.comparingLong(Promise::suspectCounter));
    }

    /** The fields before a request's sequence, and those behind its echo. */
    private static void writeRequest(Payload.Writer to, LeaseHandover handover) {
        Payload.Writer before = new Payload.Writer();
        TermsCodec.write(before, handover.life());
        Codes.PHASE.write(before, HostPhase.JOINED);
        to.bytes(before.toBytes());

        Payload.Writer behind = new Payload.Writer();
        behind.number(0); // it has no record to show
        behind.number(handover.membership());
        behind.number(handover.epoch());
        TermsCodec.write(behind, handover.terms());
        to.bytes(behind.toBytes());
    }

    private void writeCell(Payload.Writer to) {
        writeFixed(to, MacKey.Hashes.ofName("cell", config.cell().value()), Long.BYTES);
        to.number(keys.all().count());
        keys.all().forEach(key -> {
            writeFixed(to, key.id(), Integer.BYTES);
            for (byte octet : key.secret()) {
                to.octet(octet);
            }
        });
        to.number(port);
        to.number(planes.size());
        writeHost(to, config.members().get(config.indexOf(config.host())));
    }

    private void writeHost(Payload.Writer to, Member member) {
        to.text(member.host().value());
        for (PlaneId plane : planes) {
            String address = member.addresses().get(plane);
            to.bytes(address == null ? new byte[0] : addressBytes.apply(address));
        }
    }

    private static void writeFixed(Payload.Writer to, long value, int bytes) {
        for (int i = 0; i < bytes; i++) {
            to.octet((int) (value >>> (Byte.SIZE * i)));
        }
    }
}
