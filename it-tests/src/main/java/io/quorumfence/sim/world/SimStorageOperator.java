package io.quorumfence.sim.world;

import io.quorumfence.model.ReplyId;
import io.quorumfence.model.StorageId;
import io.quorumfence.model.observation.RequestObservation;
import io.quorumfence.record.CellRecord;
import io.quorumfence.record.StorageList;
import java.util.List;
import java.util.function.Function;

/** An operator who repeats {@code qf cell apply} until every host that is up uses the new quorum storages. */
public final class SimStorageOperator {
    private static final long STEP_NS = 700 * SimCell.MILLI;
    private static final StorageId PLACES = new StorageId("here");

    private final SimCell cell;
    private final SimStorageChange change;

    /** @param replaced how many of the first storages give way to the cell's spare ones */
    public SimStorageOperator(SimCell cell, int replaced) {
        this.cell = cell;
        change = new SimStorageChange(
                cell, cell.storages().stream().skip(replaced).map(one -> one.id).toList());
    }

    /** Takes one step on one host, and plans the next. */
    public void work() {
        List<SimHost> left = cell.hosts().stream()
                .filter(host -> host.powered && !change.isUsedBy(host))
                .toList();
        CellRecord record = cell.oracle.latest();
        if (record != null && !left.isEmpty()) {
            if (StorageList.of(record).names(change.next())) {
                cell.disturb(); // nothing is decided until the command has ended
            }
            SimHost host = left.get(cell.pick(left.size()));
            if (host.agent.isResponsive() && cell.faults.isLinkWell(cell.faults.gates(), host.index)) {
                step(host);
            }
        }
        cell.time.after(STEP_NS, this::work);
    }

    private void step(SimHost host) {
        if (!change.isFilled()) {
            ask(host, id -> new RequestObservation.StoragesAsked(id, change.next(), PLACES));
            change.fillOne(host);
            return;
        }
        change.foundBy(host).ifPresent(found -> {
            if (change.isKnownTo(host)) {
                change.configure(host);
            } else {
                ask(host, id -> new RequestObservation.RecordShown(id, found));
            }
        });
    }

    private void ask(SimHost host, Function<ReplyId, RequestObservation> question) {
        cell.calls.call(cell.faults.gates(), host, question, reply -> {});
    }
}
