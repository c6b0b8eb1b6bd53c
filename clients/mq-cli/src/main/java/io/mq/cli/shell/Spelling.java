package io.mq.cli.shell;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/**
 * Suggests corrections for mistyped words. Picocli's own suggestions miss swapped letters in short words, such as
 * "lsit".
 */
public final class Spelling {

    private Spelling() {}

    /** Returns the most similar word, or empty if none is similar enough. */
    public static Optional<String> nearest(String typed, Collection<String> words) {
        int distanceMax = Math.max(1, bare(typed).length() / 3);
        return words.stream()
                .min(Comparator.comparingInt(word -> editDistance(bare(typed), bare(word))))
                .filter(word -> editDistance(bare(typed), bare(word)) <= distanceMax)
                .or(() -> words.stream()
                        .filter(word -> bare(typed).length() > 2 && bare(word).contains(bare(typed)))
                        .findFirst());
    }

    /**
     * Returns a phrase for an error message that suggests the most similar word, or {@code otherwise} if there is none.
     */
    public static String advice(String typed, Collection<String> words, String otherwise) {
        return nearest(typed, words)
                .map(word -> "the closest match is '" + word + "'")
                .orElse(otherwise);
    }

    private static String bare(String word) {
        return word.toLowerCase(Locale.ROOT).replace("-", "");
    }

    /** Returns the optimal string alignment distance: the number of insertions, deletions, substitutions and swaps. */
    private static int editDistance(String typed, String word) {
        if (typed.length() > 2 * word.length()) {
            return typed.length();
        }
        int[][] distances = new int[typed.length() + 1][word.length() + 1];
        for (int t = 0; t <= typed.length(); t++) {
            for (int w = 0; w <= word.length(); w++) {
                if (t == 0 || w == 0) {
                    distances[t][w] = t + w;
                    continue;
                }
                int wrong = typed.charAt(t - 1) == word.charAt(w - 1) ? 0 : 1;
                distances[t][w] = Math.min(
                        distances[t - 1][w - 1] + wrong, Math.min(distances[t - 1][w], distances[t][w - 1]) + 1);
                if (t > 1
                        && w > 1
                        && typed.charAt(t - 1) == word.charAt(w - 2)
                        && typed.charAt(t - 2) == word.charAt(w - 1)) {
                    distances[t][w] = Math.min(distances[t][w], distances[t - 2][w - 2] + 1);
                }
            }
        }
        return distances[typed.length()][word.length()];
    }
}
