package io.quorumfence.sim.mutant;

import io.quorumfence.sim.world.StandInCore;
import io.quorumfence.sim.world.StandInLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles a mutant beside the real core and loads the whole simulator anew with it. Needs a JDK and the sources. */
public final class MutantCore extends ClassLoader {
    private static final String OURS = "io.quorumfence.";

    private final Path changed;

    private MutantCore(Path changed) {
        super(MutantCore.class.getClassLoader());
        this.changed = changed;
    }

    /** How a mutant fared: which promise broke, by which script or seed; empty when it survived. */
    public record Verdict(Mutant mutant, String broken, String by) {
        public boolean isKilled() {
            return !broken.isEmpty();
        }
    }

    /** A simulator that was loaded with a mutant in it; its classes are not the caller's. */
    private interface Loaded<T> {
        T ask(Class<?> probe) throws ReflectiveOperationException;
    }

    private static <T> T with(Mutant mutant, Path root, Loaded<T> question) {
        Path classes = null;
        try {
            classes = Files.createTempDirectory("qf-mutant");
            List<Path> sources = sources(mutant, root, classes);
            if (sources.stream().allMatch(file -> file.toString().endsWith(".c"))) {
                MutantLibrary.build(
                        root.resolve(Mutant.NATIVE), classes.resolve("src").resolve(Mutant.NATIVE), classes);
            } else {
                compile(sources, classes);
            }
            return question.ask(new MutantCore(classes).loadClass(MutantProbe.class.getName()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("mutant " + mutant.name() + " cannot be run", e);
        } finally {
            remove(classes);
        }
    }

    /** Plays the mutant's script, and if that shows nothing or there is none, its seeds. */
    public static Verdict judge(Mutant mutant, Path root) {
        return with(mutant, root, probe -> {
            String broken = mutant.attack().isEmpty()
                    ? ""
                    : (String) probe.getDeclaredMethod("attack", String.class).invoke(null, mutant.attack());
            if (!broken.isEmpty() || mutant.seeds() == 0) {
                return new Verdict(mutant, broken, "script " + mutant.attack());
            }
            broken = (String) probe.getDeclaredMethod("firstBroken", long.class, long.class)
                    .invoke(null, 1L, mutant.seeds());
            return new Verdict(mutant, broken, mutant.seeds() + " seeds");
        });
    }

    /** The first seed that the mutant fails with faults to spare, as {@link MutantProbe#shrunk} tells of it. */
    static List<String> shrunk(Mutant mutant, Path root, long seeds) {
        return with(
                mutant,
                root,
                probe -> List.of(
                        (String[]) probe.getDeclaredMethod("shrunk", long.class).invoke(null, seeds)));
    }

    /** What breaks although only one of a pair's guards is out; empty as it should be. */
    public static String brokenAlone(Mutant pair, Path root) {
        for (Mutant one : List.of(pair.firstAlone(), pair.secondAlone())) {
            Verdict verdict = judge(one, root);
            if (verdict.isKilled()) {
                return (one.edits().equals(pair.edits()) ? "the first" : "the second") + " alone: " + verdict.broken();
            }
        }
        return "";
    }

    /** Throws when the sources have moved away from under the mutant. */
    static void check(Mutant mutant, Path root) {
        try {
            changed(mutant, root);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Throws when the mutant does not apply or does not compile. It plays nothing. */
    static void checkCompiles(Mutant mutant, Path root) {
        with(mutant, root, probe -> probe);
    }

    private static Path locate(Mutant mutant, Mutant.Edit edit, Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve(edit.directory()))) {
            List<Path> found = files.filter(file -> file.endsWith(edit.file())).toList();
            if (found.size() != 1) {
                throw new IllegalStateException("mutant " + mutant.name() + " needs exactly one " + edit.file()
                        + " below " + edit.directory() + ", found " + found);
            }
            return found.get(0);
        }
    }

    private static Map<Path, String> changed(Mutant mutant, Path root) throws IOException {
        Map<Path, String> texts = new HashMap<>();
        for (Mutant.Edit edit : mutant.all()) {
            Path file = locate(mutant, edit, root);
            String before = texts.containsKey(file) ? texts.get(file) : Files.readString(file);
            List<MatchResult> found = occurrences(edit.find(), before);
            if (found.size() != 1) {
                throw new IllegalStateException(
                        "mutant " + mutant.name() + " does not apply once to " + edit.file() + ": " + edit.find());
            }
            MatchResult at = found.get(0);
            texts.put(file, before.substring(0, at.start()) + edit.replace() + before.substring(at.end()));
        }
        return texts;
    }

    /** Where the text stands as it is, or else with other line breaks, which the formatter chooses. */
    private static List<MatchResult> occurrences(String text, String source) {
        String pattern = source.contains(text)
                ? Pattern.quote(text)
                : Stream.of(text.strip().split("\\s+|(?<=\\()|(?=\\.)"))
                        .filter(part -> !part.isEmpty())
                        .map(Pattern::quote)
                        .collect(Collectors.joining("\\s*"));
        return Pattern.compile(pattern).matcher(source).results().toList();
    }

    private static List<Path> sources(Mutant mutant, Path root, Path into) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Map.Entry<Path, String> text : changed(mutant, root).entrySet()) {
            Path file = into.resolve("src").resolve(root.relativize(text.getKey()));
            Files.createDirectories(file.getParent());
            sources.add(Files.writeString(file, text.getValue()));
        }
        return sources;
    }

    private static void compile(List<Path> sources, Path into) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException("mutants need a JDK; this is a JRE");
        }
        String classpath = System.getProperty("java.class.path");
        StringWriter errors = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            List<String> options = List.of("-proc:none", "-nowarn", "-cp", classpath, "-d", into.toString());
            boolean ok = compiler.getTask(
                            errors, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
                    .call();
            if (!ok) {
                throw new IllegalStateException("a mutant does not compile: " + errors);
            }
        }
    }

    private static void remove(@org.jspecify.annotations.Nullable Path directory) {
        if (directory == null) {
            return;
        }
        try (Stream<Path> all = Files.walk(directory)) {
            all.sorted(java.util.Comparator.reverseOrder())
                    .forEach(path -> path.toFile().delete());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean isSharedLibrary =
                name.equals(StandInLibrary.class.getName()) && findResource(StandInCore.LIBRARY) == null;
        if (!name.startsWith(OURS) || isSharedLibrary) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : define(name);
        }
    }

    @Override
    protected @org.jspecify.annotations.Nullable URL findResource(String name) {
        try {
            return Files.exists(changed.resolve(name))
                    ? changed.resolve(name).toUri().toURL()
                    : null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        Path mutated = changed.resolve(file);
        try (InputStream original = Files.exists(mutated)
                ? Files.newInputStream(mutated)
                : getParent().getResourceAsStream(file)) {
            if (original == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = original.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
