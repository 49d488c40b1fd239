package io.quorumfence.coordinator.cli;

import java.util.ArrayList;
import java.util.List;

/**
 * A command line up to the cursor, as bash would split it. Nothing in it is expanded. Pure.
 *
 * @param before the words before the cursor's
 * @param word what there is of the cursor's word
 * @param quote the quotation mark that is open at the cursor, or a blank
 */
record TypedLine(List<String> before, String word, char quote) {
    static TypedLine of(String line) {
        List<String> before = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        char quote = ' ';
        boolean isInWord = false;
        boolean isEscaped = false;
        for (char next : line.toCharArray()) {
            boolean separates = !isEscaped && quote == ' ' && Character.isWhitespace(next);
            if (separates) {
                if (isInWord) {
                    before.add(word.toString());
                }
                word.setLength(0);
            } else if (isEscaped) {
                word.append(quote == '"' && "$`\"\\".indexOf(next) < 0 ? "\\" : "")
                        .append(next);
                isEscaped = false;
            } else if (next == '\\' && quote != '\'') {
                isEscaped = true;
            } else if (quote == ' ' ? next == '\'' || next == '"' : next == quote) {
                quote = quote == ' ' ? next : ' ';
            } else {
                word.append(next);
            }
            isInWord = !separates;
        }
        return new TypedLine(before, word.toString(), quote);
    }

    /** What to type at the cursor so that the word continues with exactly this text. */
    String quoted(String text) {
        return switch (quote) {
            case '\'' -> text.replace("'", "'\\''");
            case '"' -> text.replaceAll("[$`\"\\\\]", "\\\\$0").replace("!", "\"\\!\"");
            default -> text.replaceAll("[\\p{ASCII}&&[^\\w.,+%/-]]", "\\\\$0");
        };
    }
}
