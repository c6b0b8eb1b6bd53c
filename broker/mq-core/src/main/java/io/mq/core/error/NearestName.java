package io.mq.core.error;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds the known name that is closest to a mistyped one, for "did you mean" suggestions. */
public final class NearestName {

    private NearestName() {}

    /**
     * Returns the known name with the smallest edit distance to {@code name}, ignoring case and punctuation. Leaving
     * out a leading part of a dotted name counts as one edit. For example, {@code retention} is two edits from
     * {@code mq.topic.retention}.
     *
     * @param editsMax the maximum number of insertions, deletions and substitutions
     */
    public static Optional<String> find(String name, Collection<String> known, int editsMax) {
        return known.stream()
                .min(Comparator.<String>comparingInt(each -> edits(name, each))
                        .thenComparing(Comparator.naturalOrder()))
                .filter(nearest -> edits(name, nearest) <= editsMax);
    }

    private static int edits(String name, String known) {
        int all = levenshtein(normalize(name), normalize(known));
        int point = known.indexOf('.');
        return point < 0 ? all : Math.min(all, 1 + edits(name, known.substring(point + 1)));
    }

    private static String normalize(String name) {
        return name.replaceAll("[^\\p{L}\\p{N}]", "").toLowerCase(Locale.ROOT);
    }

    private static int levenshtein(String from, String to) {
        int[] row = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[to.length()];
    }
}
