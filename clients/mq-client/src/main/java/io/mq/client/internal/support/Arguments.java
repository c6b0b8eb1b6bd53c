package io.mq.client.internal.support;

/** Validates arguments that the application passes to the client. */
public final class Arguments {

    private Arguments() {}

    public static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
