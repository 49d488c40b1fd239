package io.quorumfence.model.message;

import java.util.Locale;

/** How soon an operator should look at an alert or a notification, from least to most urgent. */
public enum Severity {
    /** Planned work, or something that needs no action. */
    INFO,
    /** The VMs run, but the cell has lost redundancy or could not protect them all. */
    WARNING,
    /** A host has failed, a VM is down or its data is in danger, or no VM could fail over. */
    CRITICAL;

    /** As files and the API spell it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
