package io.quorumfence.model;

/** A way to prove that a host's VMs have stopped, or that one VM is absent there, before a start elsewhere. */
public enum FencingMethod {
    HOST_SAYS("host-says"),
    REBORN("reborn"),
    SIBLING_SSH("sibling-ssh"),
    POWER("power"),
    PILL("poison-pill"),
    TIME("time"),
    OPERATOR("operator");

    private final String code;

    FencingMethod(String code) {
        this.code = code;
    }

    /** The stable name used in REST, logs and docs. */
    public String code() {
        return code;
    }

    /** The fencing method of a stable name. */
    public static FencingMethod ofCode(String code) {
        for (FencingMethod method : values()) {
            if (method.code.equals(code)) {
                return method;
            }
        }
        throw new IllegalArgumentException("no fencing method is called '" + code + "'");
    }
}
