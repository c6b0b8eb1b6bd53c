package io.mq.client.internal.support;

/** Builds the failure reason of a settlement. */
public final class FailureReasons {

    /** The length to which the server truncates a reason. */
    public static final int CHARS_MAX = 1000;

    private static final String CAUSED_BY = "; caused by: ";

    /** Ends the search for the root cause, because causes can form a cycle. */
    private static final int CAUSES_MAX = 100;

    private FailureReasons() {}

    /** Describes an exception and its root cause. If they do not fit, each may use half of the length. */
    public static String of(Throwable failure) {
        Throwable root = failure;
        for (int depth = 0; depth < CAUSES_MAX && root.getCause() != null; depth++) {
            root = root.getCause();
        }
        String outer = truncate(describe(failure), CHARS_MAX);
        String cause = truncate(describe(root), CHARS_MAX);
        if (outer.contains(cause)) {
            return outer;
        }
        int room = CHARS_MAX - CAUSED_BY.length();
        String keptCause = truncate(cause, Math.max(room / 2, room - outer.length()));
        return truncate(outer, room - keptCause.length()) + CAUSED_BY + keptCause;
    }

    private static String describe(Throwable failure) {
        try {
            return failure.toString();
        } catch (RuntimeException e) {
            // An application's faulty getMessage must not prevent the settlement.
            return failure.getClass().getName();
        }
    }

    /** Never splits a surrogate pair. */
    public static String truncate(String text, int charsMax) {
        if (text.length() <= charsMax) {
            return text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(charsMax - 1)) ? charsMax - 1 : charsMax);
    }
}
