package io.quorumfence.yaml;

import java.util.Optional;
import java.util.Set;

/** Finds the known word that a written one stands for. Pure. */
final class Spelling {
    private static final int NEAR = 2;

    private Spelling() {}

    static Optional<String> match(String word, Iterable<String> known) {
        for (String one : known) {
            if (one.equalsIgnoreCase(word)) {
                return Optional.of(one);
            }
        }
        return Optional.empty();
    }

    static boolean isNear(String word, String known) {
        return distance(word, known) <= NEAR;
    }

    static Optional<String> nearest(String word, Set<String> known) {
        return known.stream()
                .filter(one -> isNear(word, one))
                .min((a, b) -> Integer.compare(distance(word, a), distance(word, b)));
    }

    /** Letters to insert, delete or change. */
    private static int distance(String from, String to) {
        int[] row = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int change = diagonal + (sameLetter(from.charAt(i - 1), to.charAt(j - 1)) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(change, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[to.length()];
    }

    private static boolean sameLetter(char a, char b) {
        return Character.toLowerCase(a) == Character.toLowerCase(b);
    }
}
