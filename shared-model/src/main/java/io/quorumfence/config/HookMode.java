package io.quorumfence.config;

/** What libvirt's hook does with a start that the agent does not allow. */
public enum HookMode {
    /** Nobody is asked. */
    OFF,
    /** The agent takes ownership of the VMs that it allows. A start that it refuses is logged, and goes on. */
    WARN,
    /** What is not allowed does not start. */
    ENFORCE
}
