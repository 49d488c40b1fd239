package io.quorumfence.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RehearsalTest {
    @Test
    void everyRehearsedCommandUnderstandsItsAnswer(@TempDir Path directory) throws Exception {
        Path keys = directory.resolve("keys");
        makeKey(keys, "-alias authority -dname CN=a -ext bc:c");
        makeKey(keys, "-alias coordinator -dname CN=c -ext san=ip:127.0.0.1 -signer authority");

        assertThat(Rehearsal.run(keys)).isZero();
    }

    private static void makeKey(Path keys, String options) throws Exception {
        List<String> keytool = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
        keytool.addAll(List.of(("-genkeypair -keyalg EC " + options).split(" ", -1)));
        keytool.addAll(List.of("-keystore", keys.toString(), "-storepass", Rehearsal.PASSWORD));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
    }

    @Test
    void aStatusWithoutTheParserFailsAsOneWithIt() {
        Map<String, String> environment = Map.of("QF_COORDINATOR", "no address");
        StringWriter plain = new StringWriter();
        StringWriter parsed = new StringWriter();

        int exit = Qf.execute(environment, new PrintWriter(new StringWriter()), new PrintWriter(plain, true), "status");

        assertThat(exit)
                .isEqualTo(Exit.USAGE)
                .isEqualTo(Qf.command(environment, "status")
                        .setErr(new PrintWriter(parsed, true))
                        .execute("status"));
        assertThat(plain.toString()).contains("QF_COORDINATOR").isEqualTo(parsed.toString());
    }
}
