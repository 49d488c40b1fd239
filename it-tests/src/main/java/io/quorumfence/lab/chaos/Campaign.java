package io.quorumfence.lab.chaos;

/** A scenario that {@code qf lab chaos} writes from a seed. */
public interface Campaign {
    /** The command line that writes it. */
    String command();

    /** The text of README.md. */
    String readme();

    /** The text of scenario.yaml. */
    String scenario();
}
