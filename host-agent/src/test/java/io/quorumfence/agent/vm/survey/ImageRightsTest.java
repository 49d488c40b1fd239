package io.quorumfence.agent.vm.survey;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.agent.vm.host.image.HostResources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rights of another user on real files that belong to root. */
@EnabledIfSystemProperty(named = "user.name", matches = "root", disabledReason = "needs root")
class ImageRightsTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            rwxr-xr-x | rw-r--r-- | 0 | ""          | ""                                   | write
            rwxr-xr-x | rw-rw-rw- | 0 | ""          | ""                                   | ""
            rwxr-xr-x | rw-r--r-- | 0 | <readonly/> | ""                                   | ""
            rwxr-xr-x | rw------- | 0 | <transient/>| ""                                   | read
            rwxr-xr-x | rw------- | 1 | ""          | ""                                   | ""
            rwx------ | rw-rw-rw- | 1 | ""          | ""                                   | write
            rwxr-xr-x | rw------- | 1 | ""          | relabel='no'>                        | write
            rwxr-xr-x | rw------- | 0 | ""          | type='static'><label>+0:+0</label>   | ""
            """)
    void deniesWhatNeitherQemuNorLibvirtCanGet(
            String ofDirectory, String ofImage, int dynamic, String disk, String label, String denied)
            throws IOException {
        Path image = Files.writeString(directory.resolve("a b"), "");
        Files.setPosixFilePermissions(image, PosixFilePermissions.fromString(ofImage));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(ofDirectory));
        Path conf = Files.writeString(directory.resolve("qemu.conf"), "dynamic_ownership = " + dynamic);
        String xml = "<domain><devices><disk><source file='" + image + "'/>" + disk + "</disk>"
                + "<disk><source file='" + image + ".missing'/></disk></devices>"
                + (label.isEmpty() ? "" : "<seclabel model='dac' " + label + "</seclabel>") + "</domain>";
        ImageRights rights = new ImageRights(new HostResources(Runnable::run, () -> {}), Runnable::run, conf);

        assertThat(rights.denials(Set.of(xml), "54321:54321", false, 0).getOrDefault(xml, ""))
                .isEqualTo(denied.isEmpty() ? "" : "runs qemu as 54321:54321, which may not " + denied + " " + image);
    }

    /** Not even root may write that file of the kernel, as on a read-only mount. */
    @ParameterizedTest
    @CsvSource({"/etc/passwd, false", "/proc/sys/kernel/osrelease, true"})
    void aSiteHookCanGrantOnlyWhatRootHas(String image, boolean isDenied) throws IOException {
        String xml = "<domain><devices><disk><source file='" + image + "'/></disk></devices></domain>";
        Path conf = Files.writeString(directory.resolve("qemu.conf"), "dynamic_ownership = 0");
        ImageRights rights = new ImageRights(new HostResources(Runnable::run, () -> {}), Runnable::run, conf);

        assertThat(rights.denials(Set.of(xml), "54321:54321", true, 0).containsKey(xml))
                .isEqualTo(isDenied);
    }
}
