package io.mq.ejb.jwt;

/** Makes a provider's text fit for a log line or an error. */
final class ProviderText {

    private static final int CHARS_MAX = 300;

    private ProviderText() {}

    static String shown(String text) {
        String line = String.valueOf(text).replaceAll("[\\p{C}\\p{Zl}\\p{Zp}]", " ");
        return line.length() <= CHARS_MAX ? line : line.substring(0, CHARS_MAX) + "...";
    }
}
