package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.lab.ground.Checkout;
import io.quorumfence.testkit.Extended;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.model.AccessModifier;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiField;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program that was compiled against a release links against this build. */
@Extended
class ReleasedApiTest {
    @ParameterizedTest
    @ValueSource(strings = {"dbade882", "6c12e481", "9a985148", "fe2305f0", "3d5ff5e7"})
    void everyPublicTypeAndMemberIsStillThere(String release, @TempDir Path directory) throws IOException {
        Path home = Checkout.find().home();
        Path released = ReleasedSignatures.jar(home, release, directory);

        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        List<JApiCmpArchive> before = List.of(new JApiCmpArchive(released.toFile(), "1"));
        List<JApiClass> classes = new JarArchiveComparator(options).compare(before, jars(home));

        assertThat(classes).hasSizeGreaterThan(500);
        Set<String> visible = classes.stream()
                .filter(type -> type.getOldClass()
                        .filter(old -> Modifier.isPublic(old.getModifiers()))
                        .isPresent())
                .map(JApiClass::getFullyQualifiedName)
                .collect(Collectors.toSet());
        // A type within an interface is public in its class file, even if the interface is not.
        assertThat(classes.stream()
                        .filter(type ->
                                visible.contains(type.getFullyQualifiedName().replaceAll("\\$.*", "")))
                        .flatMap(ReleasedApiTest::breaks))
                .isEmpty();
    }

    private static List<JApiCmpArchive> jars(Path root) {
        return ReleasedSignatures.MODULES.stream()
                .map(module -> root.resolve(module + "/target/" + module + ".jar"))
                .map(jar -> new JApiCmpArchive(jar.toFile(), "1"))
                .toList();
    }

    private static Stream<String> breaks(JApiClass type) {
        return Stream.of(List.of(type), type.getConstructors(), type.getMethods(), type.getFields())
                .<JApiCompatibility>flatMap(List::stream)
                .filter(part -> !(part instanceof JApiBehavior member && wasHidden(member)))
                .flatMap(part -> part.getCompatibilityChanges().stream()
                        .filter(change -> !change.isBinaryCompatible())
                        .map(change -> type.getFullyQualifiedName() + ": " + change.getType() + name(part)));
    }

    /** japicmp can report a changed constructor that no other package could call. */
    private static boolean wasHidden(JApiBehavior member) {
        return member.getAccessModifier()
                .getOldModifier()
                .filter(old -> old == AccessModifier.PRIVATE || old == AccessModifier.PACKAGE_PROTECTED)
                .isPresent();
    }

    private static String name(JApiCompatibility part) {
        if (part instanceof JApiBehavior member) {
            return " " + member.getName() + "/" + member.getParameters().size();
        }
        return part instanceof JApiField field ? " " + field.getName() : "";
    }
}
