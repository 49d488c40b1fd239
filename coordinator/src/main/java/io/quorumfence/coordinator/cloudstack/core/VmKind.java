package io.quorumfence.coordinator.cloudstack.core;

import io.quorumfence.coordinator.cloudstack.core.CloudCommand.Api;

/** CloudStack has separate commands for each kind of VM. In the order in which they are restarted. */
public enum VmKind {
    ROUTER(Api.STOP_ROUTER, Api.START_ROUTER),
    SYSTEM(Api.STOP_SYSTEM_VM, Api.START_SYSTEM_VM),
    USER(Api.STOP, Api.START);

    private final Api stop;
    private final Api start;

    VmKind(Api stop, Api start) {
        this.stop = stop;
        this.start = start;
    }

    public Api stop() {
        return stop;
    }

    public Api start() {
        return start;
    }
}
