package io.quorumfence.model;

import java.util.Locale;

/** The class that a VM's own definition asks for, which says whether fencing is to stop the VM or to ignore it. */
public enum DeclaredClass {
    /** It says nothing: protected. */
    NONE,
    PROTECTED,
    /** Protected in everything; only starts elsewhere after the others when starts have to wait. */
    BEST_EFFORT,
    IGNORE;

    /** As definitions, status and answers say it; empty for {@link #NONE}. */
    public String word() {
        return this == NONE ? "" : name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
