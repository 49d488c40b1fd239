package io.quorumfence.packages;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.lab.ground.Command;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When qf-drain holds a shutdown back, and what it does at its limit. */
class ShutdownWaitTest {
    /** A host that reboots. Its sleep stands in for an agent that takes the request. */
    private static final String HOST = """
            cd "$1"
            program() { printf '#!/bin/sh\\n%s\\n' "$2" >"$1"; chmod +x "$1"; }
            program systemctl 'cat "$1"'
            program virsh '[ "$3" = list ] && echo vm1 || echo "$3 $4" >>seen'
            program sleep '[ ! -e drain-request ] || mv drain-request seen'
            echo stopping >is-system-running
            echo '1 reboot.target start waiting' >list-jobs
            echo $$ | tee show >drain-listener
            : >seen
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true                                | reboot
            sed -i s/reboot/poweroff/ list-jobs | poweroff
            export QF_DRAIN_WAIT=10m            | reboot
            export QF_DRAIN_WAIT=0              | domjobabort vm1
            echo running >is-system-running     | ''
            echo 0 >show                        | ''
            rm drain-listener                   | ''
            """)
    void asksOnlyAListeningAgentAndAbortsLateMigrations(String change, String seen, @TempDir Path run) {
        String script = "\nPATH=$1:$PATH QF_RUN=$1 sh \"$2/packaging/bin/qf-drain\" >log; cat seen";
        String said = Command.of(
                        "sh",
                        "-ec",
                        HOST + change + script,
                        "sh",
                        run,
                        Checkout.find().home())
                .check("qf-drain");
        assertThat(said.strip()).isEqualTo(seen);
        assertThat(run.resolve("drain-request")).doesNotExist();
    }
}
