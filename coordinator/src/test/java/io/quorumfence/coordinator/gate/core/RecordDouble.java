package io.quorumfence.coordinator.gate.core;

import io.quorumfence.model.ClaimStage;
import io.quorumfence.model.FenceToken;
import io.quorumfence.model.HostId;
import io.quorumfence.model.PermitStage;
import io.quorumfence.model.VmId;
import io.quorumfence.wire.api.RecordMessage;
import io.quorumfence.wire.api.RecordMessage.ClaimView;
import io.quorumfence.wire.api.RecordMessage.PermitView;
import io.quorumfence.wire.api.RecordMessage.RecordHost;
import java.util.ArrayList;
import java.util.List;

/** A cell record that a test writes by hand. */
public final class RecordDouble {
    private long version = 10;
    final List<HostId> members = new ArrayList<>();
    final List<RecordHost> hosts = new ArrayList<>();
    final List<ClaimView> claims = new ArrayList<>();
    final List<PermitView> permits = new ArrayList<>();
    final List<RecordMessage.Exempt> exempt = new ArrayList<>();
    final List<HostId> removed = new ArrayList<>();
    final List<HostId> expected = new ArrayList<>();

    RecordDouble joined(HostDouble host) {
        hosts.removeIf(entry -> entry.host().equals(host.id));
        hosts.add(new RecordHost(host.id, host.counter, host.bootId, false));
        if (!members.contains(host.id)) {
            members.add(host.id);
        }
        return this;
    }

    RecordDouble gone(HostDouble host) {
        hosts.removeIf(entry -> entry.host().equals(host.id));
        hosts.add(new RecordHost(host.id, host.counter, host.bootId, true));
        return this;
    }

    public RecordDouble claim(long token, HostDouble suspect, long counter, String claimer, ClaimStage stage) {
        boolean proven = stage == ClaimStage.PROVEN;
        claims.removeIf(old -> old.token().value() == token);
        claims.add(new ClaimView(
                new FenceToken(token),
                suspect.id,
                counter,
                null,
                new HostId(claimer),
                stage,
                proven ? "time" : null,
                proven ? "VMS_GONE" : null,
                proven ? "silent for 15020 ms, takeover time 14026 ms" : ""));
        return this;
    }

    RecordDouble permit(long id, String request, VmId vm, String last, HostDouble to, PermitStage stage) {
        permits.removeIf(old -> old.id() == id);
        permits.add(new PermitView(id, request, vm, new HostId(last), to.id, to.counter, stage, "time", null, null));
        return this;
    }

    /** The next version; every version is another object. */
    RecordMessage next() {
        return new RecordMessage(version++, null, null, members, removed, expected, hosts, claims, exempt, permits);
    }
}
