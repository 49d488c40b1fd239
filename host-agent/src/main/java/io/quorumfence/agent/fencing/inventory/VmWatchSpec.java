package io.quorumfence.agent.fencing.inventory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/**
 * Where and how often {@link VmWatch} looks for this host's VMs, which the fencing core must know to call one gone.
 *
 * @param uri libvirt's connection URI
 * @param poll time between two looks when nothing happens
 * @param programs further exact names of programs that run VMs
 * @param late where the fence helper notes VMs whose last writes may be on their way; such a directory need not be
 */
public record VmWatchSpec(Driver driver, String uri, Duration poll, Set<String> programs, Path proc, Path late) {

    /** Whose VMs they are. */
    public enum Driver {
        /** libvirt's, and every qemu in the process table. */
        LIBVIRT,
        /** The loopback cell's: only the named programs in the process table; qemu's own names do not count. */
        PROCESS
    }

    public VmWatchSpec {
        programs = Set.copyOf(programs);
        if (driver == Driver.PROCESS && programs.isEmpty()) {
            throw new IllegalArgumentException(
                    "libvirt.driver: process needs the name of the program that runs VMs, or no VM would ever be seen");
        }
    }

    /** @param run the agent's run directory */
    public static VmWatchSpec libvirt(String uri, Duration poll, Path run) {
        return new VmWatchSpec(Driver.LIBVIRT, uri, poll, Set.of(), Path.of("/proc"), run.resolve("late"));
    }

    /** @param run the agent's run directory */
    public static VmWatchSpec process(String program, Duration poll, Path run) {
        return new VmWatchSpec(Driver.PROCESS, "", poll, Set.of(program), Path.of("/proc"), run.resolve("late"));
    }

    ProgramNames names() {
        return new ProgramNames(driver == Driver.LIBVIRT, programs);
    }
}
