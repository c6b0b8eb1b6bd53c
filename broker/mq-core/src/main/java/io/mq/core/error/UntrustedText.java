package io.mq.core.error;

import java.util.regex.Pattern;

/** Puts text from a client or another server into a log or an error, where it must neither start a line nor fill the disk. */
public final class UntrustedText {

    private static final int CHARS_MAX = 300;
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    private UntrustedText() {}

    /** @param text may be null, as the message of an exception may */
    public static String printable(String text) {
        String all = String.valueOf(text);
        String start = all.length() <= CHARS_MAX ? all : all.substring(0, CHARS_MAX) + "...";
        return UNPRINTABLE.matcher(start).replaceAll("?");
    }
}
