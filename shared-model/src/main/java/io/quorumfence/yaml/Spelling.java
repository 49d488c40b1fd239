package io.quorumfence.yaml;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Matches a key or value in a YAML file with the known words, and finds near misses for error messages. Pure. */
public final class Spelling {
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

    /** How many letters were added, left out, changed, or swapped with their neighbour. */
    public static int distance(String from, String to) {
        String one = from.toLowerCase(Locale.ROOT);
        String other = to.toLowerCase(Locale.ROOT);
        int[][] cost = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int changed = cost[i - 1][j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                cost[i][j] = Math.min(changed, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
                if (i > 1
                        && j > 1
                        && one.charAt(i - 1) == other.charAt(j - 2)
                        && one.charAt(i - 2) == other.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[one.length()][other.length()];
    }
}
