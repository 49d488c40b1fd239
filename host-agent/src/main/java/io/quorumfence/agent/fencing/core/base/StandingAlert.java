package io.quorumfence.agent.fencing.core.base;

import io.quorumfence.model.HostId;
import io.quorumfence.model.message.AlertCode;
import io.quorumfence.model.message.AlertSubject;

/** A condition that an operator should know of: a stable code, one line, and what it concerns. */
public record StandingAlert(String code, String text, AlertSubject subject) {

    public StandingAlert(AlertCode code, AlertSubject subject, String text) {
        this(code.code(), text, subject);
    }

    public StandingAlert(AlertCode code, HostId host, String text) {
        this(code, AlertSubject.of(host), text);
    }
}
