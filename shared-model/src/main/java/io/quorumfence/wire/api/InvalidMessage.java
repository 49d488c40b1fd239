package io.quorumfence.wire.api;

/** A message does not match its definition. The text is one line that names the field. */
public final class InvalidMessage extends Exception {
    private static final long serialVersionUID = 1;

    InvalidMessage(String message) {
        super(message, null, false, false);
    }
}
