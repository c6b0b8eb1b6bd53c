package io.mq.core.queue.admin;

import java.util.regex.Pattern;

/**
 * Masks the variable parts of a failure reason, so that "HTTP 504 for ORD-4711" becomes {@code HTTP 504 for <*>}.
 *
 * <p>A pattern depends on its reason alone, so it selects the same messages on every node and in every request. All
 * kinds of values share one mask, because a hex id that happens to have only digits must not form a second pattern.
 *
 * <p>Takes linear time: each regular expression is anchored to one token, or reads a fixed number of characters.
 */
final class ReasonPattern {
    static final String MASK = "<*>";

    /** The punctuation inside a token, which is for example an address, a time or a class name. */
    private static final String CONNECTORS = "-_.:+@";

    /** Thai and many later scripts have no spaces, so a number in them must not mask the letters around it. */
    private static final char FIRST_UNSPACED_LETTER = 0x0e00;

    /** Enough for the longest label of a code with its punctuation. */
    private static final int LABEL_CHARS_MAX = 20;

    /** Colours and cursor movements in a program's error output. Their digits would mask the next word. */
    private static final Pattern TERMINAL_ESCAPE = Pattern.compile("(?:\\e[\\[(]|\\x9b)[0-?]{0,64}+[@-~]");

    private static final Pattern IPV6_OR_MAC = Pattern.compile("(?:\\p{XDigit}{0,4}+:){2,7}\\p{XDigit}{1,4}");
    private static final Pattern ID_WITHOUT_DIGITS =
            Pattern.compile("[a-f]{8,}+|[A-F]{8,}+|[a-z]++_(?=(?:[a-z]*+[A-Z]){4})[A-Za-z]{14,}+");
    private static final Pattern TERM = Pattern.compile(
            "(?i)utf-?(?:8|16)|base64|sha-?(?:1|256|512)|md5|s3|oauth2|ipv[46]|x509|(?:u?int|float)(?:32|64)|ORA-\\d{5}");

    private static final String MONTH = "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)";
    private static final Pattern DATE_START =
            Pattern.compile("(?:(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun),? )?(?:" + MONTH + " {1,2})?\\d");

    private static final Pattern CODE = Pattern.compile("\\d[\\dA-Z]{0,4}");
    private static final Pattern CODE_LABEL = Pattern.compile(
            "(?i)(?:http(?:/[\\d.]{1,3})?|status|(?:status|error|exit|response|with)[ _]?code|errno|sql ?state|signal)[ :=\"'(\\[]{1,4}$");
    private static final Pattern HTTP_ERROR = Pattern.compile("4[0-2]\\d|50\\d");
    private static final Pattern HTTP_LABEL =
            Pattern.compile("(?i)(?:error|code|returned|responded(?: with)?|response)[ :=\"'(\\[]{1,4}$");
    private static final Pattern HTTP_PHRASE = Pattern.compile(
            " (?:Bad |Unauthorized|Forbidden|Not [A-Z]|Conflict|Unprocessable|Too Many|Internal|Service Un|Gateway|Client Error|Server Error)");

    private final String reason;
    private final StringBuilder pattern = new StringBuilder();

    /** The position in {@code pattern} after the last mask, or 0 if there is none. */
    private int maskEnd;

    private ReasonPattern(String reason) {
        this.reason = reason;
    }

    static String of(String reason) {
        return new ReasonPattern(TERMINAL_ESCAPE.matcher(reason).replaceAll("")).build();
    }

    private String build() {
        int at = 0;
        while (at < reason.length()) {
            char next = reason.charAt(at);
            if (isAlphanumeric(next)) {
                int end = endOfToken(at);
                addToken(at, end);
                at = end;
                continue;
            }
            // A pattern is a single line, so that it can be copied from a table into a command.
            if (!Character.isWhitespace(next) && !Character.isISOControl(next)) {
                pattern.append(next);
            } else if (!endsWith(' ')) {
                pattern.append(' ');
            }
            at++;
        }
        return pattern.toString().strip();
    }

    private int endOfToken(int start) {
        int end = start;
        for (int at = start; at < reason.length(); at++) {
            if (isAlphanumeric(reason.charAt(at))) {
                end = at + 1;
            } else if (CONNECTORS.indexOf(reason.charAt(at)) < 0) {
                break;
            }
        }
        return end;
    }

    private void addToken(int start, int end) {
        String token = reason.substring(start, end);
        if (token.contains("@")) {
            // Keep the label in "to:ada@example.com".
            int addressStart = start + token.lastIndexOf(':', token.indexOf('@')) + 1;
            addWords(start, addressStart);
            addMask();
        } else if (token.contains(":") && IPV6_OR_MAC.matcher(token).matches()) {
            addMask();
        } else if (isExceptionName(token) || (token.length() <= 3 && reason.startsWith("HTTP/", start - 5))) {
            pattern.append(token);
        } else {
            addWords(start, end);
        }
    }

    private static boolean isExceptionName(String token) {
        return (token.endsWith("Exception") || token.endsWith("Error")) && !token.contains(":") && !token.contains("-");
    }

    private void addWords(int start, int end) {
        for (int from = start; from < end; ) {
            int to = from;
            boolean hasDigit = false;
            while (to < end && ".:+".indexOf(reason.charAt(to)) < 0) {
                hasDigit |= Character.isDigit(reason.charAt(to++));
            }
            if (hasDigit ? !is(TERM, from, to) && !isCode(from, to) : isValueWithoutDigits(from, to)) {
                addMask();
            } else {
                pattern.append(reason, from, to);
            }
            pattern.append(reason, to, Math.min(end, to + 1));
            from = to + 1;
        }
    }

    private boolean isValueWithoutDigits(int from, int to) {
        return to - from == 3
                ? Character.isUpperCase(reason.charAt(from)) && startsAt(DATE_START, from)
                : to - from >= 8 && is(ID_WITHOUT_DIGITS, from, to);
    }

    /** Codes stay, because a 503 calls for a redrive and a 400 for a correction. */
    private boolean isCode(int from, int to) {
        return (is(CODE, from, to) && endsAt(CODE_LABEL, from))
                || (is(HTTP_ERROR, from, to) && (endsAt(HTTP_LABEL, from) || startsAt(HTTP_PHRASE, to)));
    }

    /** A mask includes a minus sign, and merges with its neighbour, as in "10.0.0.7:80" and "1, 2, 3". */
    private void addMask() {
        if (endsWith('-')) {
            pattern.setLength(pattern.length() - 1);
        }
        boolean merges = maskEnd > 0
                && pattern.length() - maskEnd <= 2
                && pattern.substring(maskEnd).chars().allMatch(between -> " .,:/+".indexOf(between) >= 0);
        if (merges) {
            pattern.setLength(maskEnd);
        } else {
            maskEnd = pattern.append(MASK).length();
        }
    }

    private boolean is(Pattern form, int from, int to) {
        return form.matcher(reason).region(from, to).matches();
    }

    private boolean startsAt(Pattern form, int at) {
        return form.matcher(reason).region(at, reason.length()).lookingAt();
    }

    private boolean endsAt(Pattern label, int at) {
        return label.matcher(reason)
                .region(Math.max(0, at - LABEL_CHARS_MAX), at)
                .find();
    }

    private boolean endsWith(char last) {
        return !pattern.isEmpty() && pattern.charAt(pattern.length() - 1) == last;
    }

    private static boolean isAlphanumeric(char unit) {
        return unit < FIRST_UNSPACED_LETTER && Character.isLetterOrDigit(unit);
    }
}
