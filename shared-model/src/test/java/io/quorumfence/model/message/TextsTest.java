package io.quorumfence.model.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorumfence.cause.Causes;
import io.quorumfence.model.VmId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TextsTest {
    private static final String WEB = "6b1f6b0e-6f0e-4c56-9f0e-1d0a5b7a1c11";
    private static final String OTHER = "00000000-0000-4000-8000-000000000002";
    private static final VmNames NAMES = vm -> vm.equals(VmId.of(WEB)) ? Optional.of("web $1\\") : Optional.empty();

    @Test
    void aKnownVmIsNamedAndAnUnknownOneKeepsItsUuid() {
        assertThat(NAMES.in("VMs " + WEB + ", " + OTHER + " and " + WEB + "."))
                .isEqualTo("VMs web $1\\, " + OTHER + " and web $1\\.");
    }

    @Test
    void aUuidInAPathOrAnIdStays() {
        String text = "/vm/" + WEB + " " + WEB + ".raw " + WEB + "/disk lost-h1." + WEB + " vm=" + WEB;
        assertThat(NAMES.in(text)).isEqualTo(text);
    }

    @Test
    void listsReadAsInASentence() {
        assertThat(Phrases.named("VM", List.of())).isEqualTo("no VM");
        assertThat(Phrases.named("VM", List.of("a"))).isEqualTo("VM a");
        assertThat(Phrases.named("VM", List.of("a", "b", "c"))).isEqualTo("VMs a, b and c");
    }

    @Test
    void aCauseNamesNoClass(@TempDir Path directory) {
        Path missing = directory.resolve("missing");
        IOException failure = (IOException) catchThrowable(() -> Files.readString(missing));

        assertThat(Causes.of(new UncheckedIOException(failure))).isEqualTo(missing + ": no such file or directory");
        assertThat(Causes.ofFile(missing, failure)).isEqualTo(missing + ": no such file or directory");
        assertThat(Causes.ofFile(directory, catchThrowable(() -> Files.readString(directory))))
                .startsWith(directory + ": ")
                .doesNotContain("Exception");
        assertThat(Causes.of(new ExecutionException(new TimeoutException()))).isEqualTo("timed out");
    }
}
