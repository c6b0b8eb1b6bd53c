package io.mq.client;

/** Validates arguments that the application passes to the client. */
final class Arguments {

    private Arguments() {}

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
