package io.quorumfence.law;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.ElementKind;
import javax.lang.model.type.DeclaredType;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** The texts that the product's Java sources put together, as the compiler sees them. */
final class Sentences {
    /** Stands for a part that is not a literal. */
    static final String VALUE = "{}";

    /**
     * One literal, or one chain of {@code +}.
     *
     * @param constants the parts that would print an enum constant's name
     * @param unended the parts that are sentences themselves, and get a full stop whether or not they have one
     */
    record Sentence(String place, String text, List<String> constants, List<String> unended) {}

    private static final Pattern STAGE_AS_TEXT = Pattern.compile("(?s).*\\.(stage|level|phase)\\(\\)");
    private static final Pattern PROSE = Pattern.compile("(?s).*\\.(detail|why|reason|remedy|nextStep)\\(\\)");

    private Sentences() {}

    /** Leaves out what only developers read: the messages of bugs, and {@code toString}. */
    static List<Sentence> of(List<Path> files) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> options = List.of("-proc:none", "-cp", System.getProperty("java.class.path"));
        try (StandardJavaFileManager sources = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    Writer.nullWriter(), sources, null, options, null, sources.getJavaFileObjectsFromPaths(files));
            Iterable<? extends CompilationUnitTree> units = task.parse();
            task.analyze();
            Scanner scanner = new Scanner(Trees.instance(task));
            units.forEach(unit -> scanner.scan(new TreePath(unit), null));
            return scanner.found;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot parse the source tree", e);
        }
    }

    private static final class Scanner extends TreePathScanner<@Nullable Void, @Nullable Void> {
        final List<Sentence> found = new ArrayList<>();
        private final Trees trees;

        Scanner(Trees trees) {
            this.trees = trees;
        }

        @Override
        public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
            return method.getName().contentEquals("toString") ? null : super.visitMethod(method, unused);
        }

        @Override
        public @Nullable Void visitNewClass(NewClassTree made, @Nullable Void unused) {
            boolean isBug = made.getIdentifier().toString().matches("IllegalStateException|AssertionError");
            return isBug ? null : super.visitNewClass(made, unused);
        }

        @Override
        public @Nullable Void visitLiteral(LiteralTree literal, @Nullable Void unused) {
            note(literal);
            return null;
        }

        @Override
        public @Nullable Void visitBinary(BinaryTree sum, @Nullable Void unused) {
            note(sum);
            return super.visitBinary(sum, unused);
        }

        private void note(ExpressionTree whole) {
            if (getCurrentPath().getParentPath().getLeaf().getKind() == Tree.Kind.PLUS) {
                return;
            }
            StringBuilder text = new StringBuilder();
            List<String> constants = new ArrayList<>();
            List<String> unended = new ArrayList<>();
            String previous = "";
            for (ExpressionTree part : parts(whole).toList()) {
                if (part instanceof LiteralTree literal && literal.getValue() instanceof String words) {
                    text.append(words);
                    if (words.matches("(?s)\\.( .*)?")
                            && PROSE.matcher(previous).matches()) {
                        unended.add(previous);
                    }
                } else {
                    text.append(VALUE);
                    if (printsConstant(part)) {
                        constants.add(part.toString());
                    }
                }
                previous = part.toString();
            }
            if (text.indexOf(" ") >= 0) {
                CompilationUnitTree unit = getCurrentPath().getCompilationUnit();
                long line = unit.getLineMap()
                        .getLineNumber(trees.getSourcePositions().getStartPosition(unit, whole));
                String file = SourceTree.name(Path.of(unit.getSourceFile().toUri()));
                found.add(new Sentence(file + ":" + line, text.toString(), constants, unended));
            }
        }

        private static Stream<ExpressionTree> parts(ExpressionTree whole) {
            return whole instanceof BinaryTree sum && sum.getKind() == Tree.Kind.PLUS
                    ? Stream.concat(parts(sum.getLeftOperand()), parts(sum.getRightOperand()))
                    : Stream.of(whole);
        }

        /** The API's records hold stages and levels as the constants' names. */
        private boolean printsConstant(ExpressionTree part) {
            return STAGE_AS_TEXT.matcher(part.toString()).matches()
                    || (trees.getTypeMirror(new TreePath(getCurrentPath(), part)) instanceof DeclaredType type
                            && type.asElement().getKind() == ElementKind.ENUM
                            && type.asElement().getEnclosedElements().stream()
                                    .noneMatch(member -> member.getSimpleName().contentEquals("toString")));
        }
    }
}
