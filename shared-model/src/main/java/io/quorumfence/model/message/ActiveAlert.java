package io.quorumfence.model.message;

import io.quorumfence.model.HostId;

/** An alert that a part of the agent outside its fencing core has found or relays. */
public record ActiveAlert(String code, String text, AlertSubject subject) {
    public ActiveAlert(AlertCode code, AlertSubject subject, String text) {
        this(code.code(), text, subject);
    }

    public ActiveAlert(AlertCode code, HostId host, String text) {
        this(code, AlertSubject.of(host), text);
    }
}
