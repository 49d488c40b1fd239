package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When qf-joined holds a boot back. HostEventsTest runs it under systemd. */
class BootWaitTest {
    /** A booting host that enforces, has a VM with autostart, and has not joined. */
    private static final String HOST = """
            cd "$1"
            mkdir -p bin run var/lib/quorumfence var/lib/libvirt etc/libvirt/qemu/autostart
            printf '#!/bin/sh\\necho starting\\n' >bin/systemctl
            chmod +x bin/systemctl
            printf 'mode=enforce\\nrun=%s\\nsocket=%s\\n' "$1/run" "$1/run/hook.sock" >var/lib/quorumfence/hook
            ln -s nowhere etc/libvirt/qemu/autostart/vm.xml
            echo joined=false >run/incarnation
            touch run/hook.sock
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true                                                                | true  | true
            echo joined=true >run/incarnation                                   | true  | false
            echo joined=true >run/incarnation; rm run/hook.sock                 | true  | true
            rm etc/*/*/*/vm.xml                                                 | false | false
            rm etc/*/*/*/vm.xml; echo default x >var/lib/libvirt/libvirt-guests | true  | true
            sed -i s/enforce/warn/ var/lib/quorumfence/hook                     | false | false
            rm var/lib/quorumfence/hook                                         | false | false
            sed -i s/starting/running/ bin/systemctl                            | false | false
            """)
    void waitsOnlyForStartsThatTheHookWouldRefuseAndNeverFails(
            String change, boolean waits, boolean givesUp, @TempDir Path root) {
        String run = "\nPATH=$1/bin:$PATH QF_ROOT=$1 QF_BOOT_WAIT=0 sh \"$2/packaging/bin/qf-joined\"";
        String said = Command.of(
                        "sh",
                        "-ec",
                        HOST + change + run,
                        "sh",
                        root,
                        Checkout.find().home())
                .check("qf-joined");
        assertThat(said.contains("libvirt waits")).as(said).isEqualTo(waits);
        assertThat(said.contains("has not joined")).as(said).isEqualTo(givesUp);
    }
}
