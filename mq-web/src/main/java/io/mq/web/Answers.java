package io.mq.web;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Whoever completes an answer writes it, and waits for a client that does not read. No thread of the broker may. */
final class Answers {
    private Answers() {}

    /** Has the answer made and written apart from the thread that has worked out its content. */
    static <T, R> CompletionStage<R> apart(CompletionStage<T> content, Function<T, R> answer) {
        return content.thenApplyAsync(answer);
    }
}
