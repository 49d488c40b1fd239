package io.quorumfence.law;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import io.quorumfence.lab.ground.Command;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Compiles a release from the history without the bodies of its methods. That gives the same types and members as its
 * own build, in a fraction of the time. The sources must compile against this build's libraries.
 */
final class ReleasedSignatures {
    static final List<String> MODULES = List.of("shared-model", "host-agent", "coordinator");

    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    private ReleasedSignatures() {}

    /** Returns one jar of all modules, below the given empty directory. */
    static Path jar(Path checkout, String release, Path directory) throws IOException {
        Path classes = Files.createDirectory(directory.resolve("classes"));
        List<JavaFileObject> sources = withoutBodies(sources(checkout, release, directory.resolve("sources.zip")));
        List<String> options = List.of("-proc:none", "-nowarn", "-cp", libraries(checkout), "-d", classes.toString());
        StringWriter errors = new StringWriter();
        boolean compiled =
                COMPILER.getTask(errors, null, null, options, null, sources).call();
        assertThat(compiled).as("%s compiles: %s", release, errors).isTrue();

        Path jar = directory.resolve(release + ".jar");
        int code = java.util.spi.ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(System.out, System.err, "-cf0", jar.toString(), "-C", classes.toString(), ".");
        assertThat(code).as("the exit code of jar").isZero();
        return jar;
    }

    private static List<JavaFileObject> sources(Path checkout, String release, Path zip) throws IOException {
        Command.of("git", "-C", checkout, "archive", "-0", "-o", zip, release)
                .with(MODULES.stream().map(module -> module + "/src/main/java").toArray())
                .within(Duration.ofMinutes(2))
                .check("cannot read commit " + release + "; fetch the whole history (git fetch --unshallow)");
        List<JavaFileObject> sources = new ArrayList<>();
        try (ZipFile archive = new ZipFile(zip.toFile())) {
            for (ZipEntry entry : Collections.list(archive.entries())) {
                if (entry.getName().endsWith(".java")) {
                    byte[] text = archive.getInputStream(entry).readAllBytes();
                    sources.add(source(URI.create("release:/" + entry.getName()), new String(text, UTF_8)));
                }
            }
        }
        return sources;
    }

    private static String libraries(Path checkout) throws IOException {
        List<String> jars = new ArrayList<>();
        for (String module : List.of("host-agent", "coordinator")) {
            try (Stream<Path> files = Files.list(checkout.resolve(module + "/target/lib"))) {
                files.filter(jar -> !jar.getFileName().toString().startsWith("shared-model"))
                        .forEach(jar -> jars.add(jar.toString()));
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    private static List<JavaFileObject> withoutBodies(List<JavaFileObject> sources) throws IOException {
        JavacTask task = (JavacTask) COMPILER.getTask(null, null, null, List.of("-proc:none"), null, sources);
        SourcePositions positions = Trees.instance(task).getSourcePositions();
        List<JavaFileObject> shortened = new ArrayList<>();
        for (CompilationUnitTree unit : task.parse()) {
            shortened.add(source(unit.getSourceFile().toUri(), withoutBodies(unit, positions)));
        }
        return shortened;
    }

    /** Constructors stay whole, because they may have to call another. */
    private static String withoutBodies(CompilationUnitTree unit, SourcePositions positions) throws IOException {
        List<MethodTree> methods = new ArrayList<>();
        new TreeScanner<Boolean, Boolean>() {
            @Override
            public Boolean visitMethod(MethodTree method, Boolean unused) {
                return method.getReturnType() != null && method.getBody() != null && methods.add(method);
            }
        }.scan(unit, false);
        CharSequence text = unit.getSourceFile().getCharContent(false);
        StringBuilder kept = new StringBuilder();
        int from = 0;
        for (MethodTree method : methods) {
            kept.append(text, from, (int) positions.getStartPosition(unit, method.getBody()));
            kept.append("{ throw null; }");
            from = (int) positions.getEndPosition(unit, method.getBody());
        }
        return kept.append(text, from, text.length()).toString();
    }

    private static JavaFileObject source(URI name, String text) {
        return new SimpleJavaFileObject(name, JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }
}
