package io.mq.kafka.group;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidRegularExpression;

/** Limits subscriptions by regular expression. RE2/J compiles {@code x{n}} to n copies of x, without a total limit. */
final class TopicPatterns {

    /** Takes a few megabytes when it is compiled. */
    private static final int EXPANDED_CHARS_MAX = 50_000;

    /** Only after a parenthesis or a quotation can a count apply to more than one character. */
    private static final Pattern COUNT = Pattern.compile("(\\)|\\\\E)?\\{(?:\\d{1,4},)?(\\d{1,4}),?}");

    private TopicPatterns() {}

    /** Overestimates the size, by assuming that a group's count repeats everything before it. */
    static void requireSmall(String pattern) {
        long chars = 0;
        int end = 0;
        for (Matcher found = COUNT.matcher(pattern); chars <= EXPANDED_CHARS_MAX && found.find(); end = found.end()) {
            int count = Math.max(1, Integer.parseInt(found.group(2)));
            chars += found.end() - end;
            chars = found.group(1) == null ? chars + count : chars * count;
        }
        if (chars + pattern.length() - end > EXPANDED_CHARS_MAX) {
            throw new InvalidRegularExpression("the pattern is too large; shorten it, or replace counts by * or +");
        }
    }
}
