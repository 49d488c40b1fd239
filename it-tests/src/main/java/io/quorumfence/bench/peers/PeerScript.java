package io.quorumfence.bench.peers;

import io.quorumfence.lab.ground.Box;
import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import io.quorumfence.lab.ground.Lab;
import io.quorumfence.lab.ground.LabBoot;
import java.nio.file.Path;
import java.time.Duration;

/** One of the lab's scripts that run another HA system inside the hosts. */
record PeerScript(Lab lab, String name) {
    void format(int seconds) {
        on(lab.box("h1"), "format", seconds).check(name + " cannot format the storage");
    }

    /** Gives every host the definition of every VM, and starts the system on all hosts at once. */
    void start(String input, Object... arguments) {
        lab.plan().hosts().forEach(host -> lab.plan().vms().forEach(vm -> lab.domain(vm, host)));
        LabBoot.together(lab.boxes().stream()
                .<Runnable>map(box -> () ->
                        on(box, "start").with(arguments).input(input).check(name + " does not start on " + box.name()))
                .toList());
    }

    boolean isReady() {
        Fault.sleep(1); // each look starts several programs
        return lab.boxes().stream().allMatch(box -> on(box, "ready").run().code() == 0);
    }

    private Command on(Box box, Object... words) {
        Path devices = Checkout.find().labPrograms().resolve("qf-devices.so");
        return box.daemon("env", "-i", "PATH=/usr/sbin:/usr/bin", "QF_DEVICES=" + devices)
                .with("bash", box.scriptNamed(name))
                .with(words)
                .within(Duration.ofMinutes(2));
    }
}
