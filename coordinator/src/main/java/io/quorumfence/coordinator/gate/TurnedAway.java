package io.quorumfence.coordinator.gate;

/** The gate has refused a call without opening or changing a request, for example because the id is taken. */
public final class TurnedAway extends Exception {
    private static final long serialVersionUID = 1;

    private final String code;
    private final boolean retryable;

    public TurnedAway(String code, String text, boolean retryable) {
        super(text, null, false, false);
        this.code = code;
        this.retryable = retryable;
    }

    public String code() {
        return code;
    }

    public boolean isRetryable() {
        return retryable;
    }
}
