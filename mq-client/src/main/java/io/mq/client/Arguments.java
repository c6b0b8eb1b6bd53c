package io.mq.client;

/** Checks of what the application passes in. */
final class Arguments {

    private Arguments() {}

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
