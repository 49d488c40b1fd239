package io.quorumfence.lab.chaos;

/**
 * One command line of an owner.
 *
 * @param vm the VM that it acts on, or the definition that it starts
 */
record Operation(String kind, Effect effect, String host, Domain vm, String script) {
    /** What the command may do, and so what the checks accept after it. */
    enum Effect {
        /** Starts a qemu, which the hook must refuse exactly if it would do harm. */
        START,
        /** Replaces the definition and the state by a snapshot's, which may start or stop the VM. */
        REVERT,
        STOP,
        /** Writes a definition, or migrates the VM. */
        DEFINE,
        UNDEFINE,
        /** Makes a running qemu write an existing image. libvirt calls no hook for that. */
        OPEN_IMAGE,
        /** Leaves the VM running or shut off, and keeps its autostart and pending edits. */
        KEEP
    }

    /** Whether it is a command of {@code qf}. Its host is then the one that it names, or empty. */
    boolean isOfCell() {
        return script.startsWith("qf ");
    }

    boolean mayStart() {
        return effect == Effect.START || effect == Effect.REVERT;
    }

    boolean mayStop() {
        return effect == Effect.STOP || effect == Effect.REVERT;
    }
}
