package io.mq.core.error;

import java.util.regex.Pattern;

/** Keeps a token out of errors and the audit log if a client has sent it in the wrong field. */
public final class TokenText {

    /** An API token's secret, or a JWT. Requiring a capital letter spares most names that begin with {@code mq_}. */
    private static final Pattern TOKEN = Pattern.compile(
            "mq_(?=[\\w-]{0,42}[A-Z])[\\w-]{43}(?![\\w-])|(?<![\\w-])eyJ[\\w-]++\\.eyJ[\\w-]++\\.[\\w-]*+");

    private TokenText() {}

    /** @param text may be null, like the message of an exception */
    public static String hidden(String text) {
        return text != null && (text.contains("mq_") || text.contains("eyJ"))
                ? TOKEN.matcher(text).replaceAll("(a token)")
                : text;
    }
}
