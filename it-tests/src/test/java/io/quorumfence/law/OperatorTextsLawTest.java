package io.quorumfence.law;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorumfence.law.Sentences.Sentence;
import io.quorumfence.testkit.Extended;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Advice says what it destroys, and no sentence shows the program's own names for things. */
@Extended
class OperatorTextsLawTest {
    private static final List<Sentence> ALL = Sentences.of(SourceTree.files(".java").stream()
            .filter(file -> SourceTree.name(file).matches("(shared-model|coordinator|host-agent)/src/main/.*"))
            .toList());

    /** Each command that destroys something, with what a text that advises it has to say. */
    private static final Map<String, String> WARNINGS = Map.of(
            "--force(?![-\\w])", "lose|loss|ruin",
            "--force-erase\\b", "destroy|erases",
            "--overwrite\\b", "replace|undo|discard|lose",
            "qf vm stop\\b|virsh (destroy|reset)\\b", "unsaved data",
            "qf host fence\\b", "without a shutdown",
            "(run `?qf host confirm-dead|qf host confirm-dead (HOST|\\{}))", "(is|is powered|stays) off",
            "qf vm forget\\b", "(leave|leaves|stays) (it |them )?off|cancels|from restarting|delet|loses",
            "virsh undefine\\b", "delet|remov",
            "qf permit end\\b", "nothing is starting",
            "qf vm policy .*(''|--reset(?![-\\w]))", "delet");

    /** Texts that are parts of others or of scripts, or speak of an option that the operator has given. */
    private static final Set<String> NO_ADVICE = Set.of(
            " --force-erase",
            "With --overwrite: {}.",
            "qf host confirm-dead {} --why TEXT",
            "--force stops the VM at once, and takes no --deadline");

    /** Only programs call these routes, and their authors need the fields' exact names. */
    private static final Pattern FOR_PROGRAMS = Pattern.compile(".*/(Evacuation|StartRequestBody|OperatorOrders"
            + "|StatusReader|wire/api/\\w+|agent/(api|peer)/\\w+|YamlParser)\\.java:.*");

    /** Keys, stored forms, checks of stored values, and log lines that scenarios compare. */
    private static final Pattern NO_SENTENCE = Pattern.compile("empty \\{}|[{} ]+|a beat at .*|claim \\{} at .*"
            + "|VM \\{} \\(\\{}\\) ended: \\{}|recovery reset the guest of VM .*");

    private static boolean lacksWarning(String text) {
        return WARNINGS.entrySet().stream()
                .anyMatch(rule -> finds(rule.getKey(), text) && !finds("(?i)" + rule.getValue(), text));
    }

    private static boolean finds(String regex, String text) {
        return Pattern.compile(regex).matcher(text).find();
    }

    private static void assertNone(Predicate<Sentence> isWrong) {
        assertThat(ALL).hasSizeGreaterThan(3_000);
        assertThat(ALL.stream()
                        .filter(isWrong)
                        .map(one -> one.place() + ": " + one.text() + " " + one.constants() + one.unended() + "\n"))
                .isEmpty();
    }

    @Test
    void harmfulAdviceIsRecognised() {
        assertThat(List.of(
                        "To start it now, run qf vm policy VM --after ''.",
                        "If you do not need it, add --force",
                        "For a dead host, run qf host confirm-dead HOST --why TEXT.",
                        "qf vm stop {} forces it"))
                .allMatch(OperatorTextsLawTest::lacksWarning);
    }

    @Test
    void adviceSaysWhatItDestroys() {
        assertNone(one -> lacksWarning(one.text())
                && !NO_ADVICE.contains(one.text())
                && !one.text().endsWith(" still work."));
    }

    @Test
    void noSentenceShowsAConstant() {
        assertNone(one -> !FOR_PROGRAMS.matcher(one.place()).matches()
                && !NO_SENTENCE.matcher(one.text()).matches()
                && (!one.constants().isEmpty()
                        || finds("[a-z}] \\(?(GRANTED|REDEEMED|ENDED|CLAIMED|PROVEN|(VMS|HOST)_GONE)\\b", one.text())));
    }

    @Test
    void onlyProgramsAreToldOfFields() {
        assertNone(one -> finds("\\bfield '[a-z{]", one.text())
                && !FOR_PROGRAMS.matcher(one.place()).matches());
    }

    @Test
    void noSentenceEndsTwice() {
        assertNone(one -> !one.unended().isEmpty());
    }
}
