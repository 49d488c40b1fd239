package io.quorumfence.model;

/** The release that this code belongs to. A constant, so that annotations can name it. */
public final class Version {
    /** The same as in the POMs. */
    public static final String NUMBER = "0.7.0";

    /** What {@code --version} prints. */
    public static final String LINE = "Quorumfence " + NUMBER;

    private Version() {}
}
