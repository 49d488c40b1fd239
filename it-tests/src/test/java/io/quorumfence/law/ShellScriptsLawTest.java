package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumfence.testkit.Extended;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

@Extended
class ShellScriptsLawTest {
    private static final Pattern SHEBANG = Pattern.compile("#!.*\\b(ba|da)?sh\\b");
    /** These predate the check. Do not add to them. */
    private static final Set<String> EXEMPT = Set.of(
            "docs/integrations/gate.sh",
            "docs/integrations/zstack-pre-fence.sh",
            "it-tests/src/main/lab/box.sh",
            "it-tests/src/main/lab/kernel.sh",
            "it-tests/src/main/lab/machine-init.sh",
            "it-tests/src/main/lab/shutdown.sh",
            "it-tests/src/main/lab/strain.sh",
            "packaging/build.sh");

    @Test
    void shellcheckFindsNothing() throws IOException, InterruptedException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/shellcheck")), "skipped: shellcheck is not installed");
        List<String> command = new ArrayList<>(List.of("shellcheck", "-x", "--source-path=SCRIPTDIR", "--format=gcc"));
        for (Path file : SourceTree.files("")) {
            if (isScript(file) && !EXEMPT.contains(SourceTree.name(file))) {
                command.add(SourceTree.name(file));
            }
        }
        assertThat(command).contains("qf", ".ci/run");

        Process check = new ProcessBuilder(command)
                .directory(SourceTree.root().toFile())
                .redirectErrorStream(true)
                .start();

        String findings = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(check.waitFor()).as("%s", findings).isZero();
    }

    private static boolean isScript(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            String start = new String(in.readNBytes(64), StandardCharsets.ISO_8859_1);
            return file.toString().endsWith(".sh") || SHEBANG.matcher(start).lookingAt();
        }
    }
}
