package io.quorumfence.coordinator.store;

import io.quorumfence.coordinator.view.Peer;
import io.quorumfence.model.CellId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.List;

/** The part of the history that coordinators share. No method blocks; each future fails if the disk does not answer. */
public interface SharedHistory {
    /** The next page for another coordinator. An unknown cursor gives the first. */
    Future<Peer.Reports> reportsAfter(String cursor);

    /** Where to continue reading from that coordinator. */
    Future<String> cursor(URI peer);

    /** Stores the reports together with their cursor, or neither. */
    void copy(URI peer, Peer.Reports page);

    /** The events that make up incidents, newest first and without their texts. */
    Future<List<JsonObject>> milestones(CellId cell, int limit);
}
