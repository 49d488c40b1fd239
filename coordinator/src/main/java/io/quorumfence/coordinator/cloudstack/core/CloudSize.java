package io.quorumfence.coordinator.cloudstack.core;

/** Memory and CPU (cores times their speed) as CloudStack allocates them, to foresee whether a VM fits on a host. */
public record CloudSize(long memoryBytes, long cpuMhz) {
    public static final CloudSize ZERO = new CloudSize(0, 0);

    CloudSize plus(CloudSize other) {
        return new CloudSize(memoryBytes + other.memoryBytes, cpuMhz + other.cpuMhz);
    }

    CloudSize minus(CloudSize other) {
        return new CloudSize(memoryBytes - other.memoryBytes, cpuMhz - other.cpuMhz);
    }

    boolean fitsIn(CloudSize free) {
        return memoryBytes <= free.memoryBytes && cpuMhz <= free.cpuMhz;
    }

    public long memoryMiB() {
        return memoryBytes >> 20;
    }
}
