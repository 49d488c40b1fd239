package io.quorumfence.model.message;

/** The only words in a text for people that another program looks for. Released peers do, so they never change. */
public final class Markers {
    /** Begins the reason why time proves nothing for a host that has no protected VM. */
    public static final String UNARMED = "unarmed:";

    /** Begins a refusal of the libvirt hook, which reaches the caller only inside libvirt's error message. */
    public static final String HOOK_REFUSAL = "quorumfence: VM ";

    private Markers() {}
}
