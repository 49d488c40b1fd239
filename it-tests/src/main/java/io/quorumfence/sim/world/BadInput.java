package io.quorumfence.sim.world;

/** What the caller asked for cannot be played. Every other exception is a defect, of a core or of the simulator. */
public final class BadInput extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /** @param line what is wrong and what would be right */
    public BadInput(String line) {
        super(line);
    }
}
