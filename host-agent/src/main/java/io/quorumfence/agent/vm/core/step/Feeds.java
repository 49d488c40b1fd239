package io.quorumfence.agent.vm.core.step;

import io.quorumfence.agent.vm.core.RecoveryCore;
import io.quorumfence.model.HostId;
import io.quorumfence.model.RecurringJob;
import io.quorumfence.model.VmId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.recovery.Catalog;
import io.quorumfence.model.recovery.RecoveryCalls.Cursor;
import io.quorumfence.model.recovery.RecoveryCalls.Feed;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Follows each peer's catalog by long polling, and serves this host's to its readers. */
final class Feeds {

    private static final long RETRY_NS = 500 * Agenda.MILLI;
    private static final long BATCH_NS = 100 * Agenda.MILLI;
    private static final int FETCH_MAX = 200;

    private final String process;
    private final Agenda agenda;
    private final RecoveryCore core;
    private final Catalog catalog;
    private final Set<HostId> peers;
    private final Set<HostId> tried = new HashSet<>();

    Feeds(String process, Agenda agenda, RecoveryCore core, List<HostId> peers) {
        this.process = process;
        this.agenda = agenda;
        this.core = core;
        this.peers = new TreeSet<>(peers);
        catalog = core.catalog.entries();
    }

    Set<HostId> peers() {
        return peers;
    }

    /** Whether each peer's catalog has been fetched once, or that has failed. */
    boolean hasTriedAll() {
        return tried.size() == peers.size();
    }

    /** The next page. A cursor of an earlier agent process begins anew. */
    Feed since(Cursor cursor) {
        Catalog.Page page = catalog.page(position(cursor));
        return new Feed(new Cursor(process, page.next()), page.changes());
    }

    long position(Cursor cursor) {
        return cursor.process().equals(process) ? cursor.sequence() : 0;
    }

    boolean hasNews(Cursor cursor) {
        return cursor.sequence() != catalog.sequence() || !cursor.process().equals(process);
    }

    /** @param fetched runs whenever this host has all of a peer's feed */
    void follow(Runnable fetched) {
        for (HostId peer : peers) {
            RecurringJob job = new RecurringJob("fetch the VM catalog from " + peer);
            agenda.watch(job, peer, AlertCode.NETWORK_LOST).due(agenda.nowNs);
            follow(peer, job, Cursor.START, fetched);
        }
    }

    private void follow(HostId peer, RecurringJob job, Cursor cursor, Runnable fetched) {
        Consumer<Call.Failure> failed = failure -> {
            tried.add(peer);
            job.failed(failure.why(), agenda.nowNs);
            agenda.after(RETRY_NS, () -> follow(peer, job, cursor, fetched));
        };
        agenda.issue(
                new HostCommand.FetchChanges(peer, cursor),
                feed -> {
                    if (feed.isTooOld()) {
                        core.disks.fetchedUnmerged(peer, feed.changes());
                        tried.add(peer);
                        job.failed("its agent is older than 0.6", agenda.nowNs);
                        agenda.after(RETRY_NS, () -> follow(peer, job, feed.next(), fetched));
                        return;
                    }
                    fetch(peer, core.catalog.fed(peer, feed.changes()), failed, () -> {
                        core.fetched(peer, feed.changes());
                        job.succeeded(agenda.nowNs);
                        if (feed.changes().isPartial()) {
                            follow(peer, job, feed.next(), fetched);
                            return;
                        }
                        fetched.run();
                        tried.add(peer);
                        agenda.after(BATCH_NS, () -> follow(peer, job, feed.next(), fetched));
                    });
                },
                failed);
    }

    /** An entry is merged only together with its definition. */
    private void fetch(HostId peer, List<VmId> vms, Consumer<Call.Failure> failed, Runnable done) {
        if (vms.isEmpty()) {
            done.run();
            return;
        }
        int count = Math.min(FETCH_MAX, vms.size());
        agenda.issue(
                new HostCommand.FetchDefinitions(peer, vms.subList(0, count)),
                bundle -> {
                    core.catalog.merge(bundle);
                    core.away.holdAgain();
                    fetch(peer, vms.subList(count, vms.size()), failed, done);
                },
                failed);
    }
}
