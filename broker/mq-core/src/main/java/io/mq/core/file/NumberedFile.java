package io.mq.core.file;

import java.nio.file.Path;

/** Builds and parses file names that consist of a zero-padded number and a suffix. The names sort in numeric order. */
public final class NumberedFile {

    /** Enough digits for any 64-bit number. */
    private static final int DIGITS = 20;

    private NumberedFile() {}

    /**
     * Returns the file name for a number. Pads by hand, because this method runs for every segment at startup and
     * {@code String.format} is slow.
     *
     * @param number must not be negative
     * @param suffix the file extension, including the dot
     */
    public static String name(long number, String suffix) {
        String digits = Long.toString(number);
        return "0".repeat(DIGITS - digits.length()) + digits + suffix;
    }

    /** Parses the number in a file's name. */
    public static long numberOf(Path file) {
        String name = file.getFileName().toString();
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }

    public static boolean hasSuffix(Path file, String suffix) {
        return file.getFileName().toString().endsWith(suffix);
    }
}
