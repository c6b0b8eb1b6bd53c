package io.mq.core.plan;

import java.util.Locale;

/**
 * One consequence of an action.
 *
 * @param count the number of things affected; an upper bound where the text says so
 * @param text a sentence that a client can show as it is
 */
public record Effect(Kind kind, long count, String text) {

    public enum Kind {
        TOPIC,
        GROUP,
        MESSAGES,
        SCHEDULED,
        SCHEDULES,
        UNREAD,
        UNSETTLED,
        DEAD_LETTERS,
        PARKED,
        REPEATED,
        REDRIVEN,
        SETTING,
        HIDDEN_GROUPS,
        /** Says that the plan accepts growing counts. */
        IN_USE,
        /** Harmless, such as what is kept. */
        NOTE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Creates an effect whose sentence has the count and the noun in place of its {@code {}}. */
    public static Effect of(Kind kind, long count, String noun, String sentence) {
        return new Effect(kind, count, sentence.replace("{}", counted(count, noun)));
    }

    public static String counted(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }
}
