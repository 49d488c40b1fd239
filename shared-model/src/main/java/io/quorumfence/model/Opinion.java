package io.quorumfence.model;

/** Whether a peer still sees a suspect. A host asks before it makes a fence claim, as its own view may be wrong. */
public enum Opinion {
    /** Acknowledged it, or saw its beats change, within the suspicion time: the attempt ends (I5). */
    SEEN,
    SILENT,
    /** The peer cannot judge: no live lease, or its view of the storages is not proven alive. */
    UNFIT
}
