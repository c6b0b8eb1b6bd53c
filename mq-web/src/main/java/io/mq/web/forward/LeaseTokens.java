package io.mq.web.forward;

import io.mq.web.response.BodySource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Collects the tokens from the response to a queue receive. A JSON parser would block for the next piece, and hold whole
 * payloads outside the memory budget.
 */
final class LeaseTokens {

    /** The number of objects around a message's members. A header named "token" is one level deeper. */
    private static final int MESSAGE_DEPTH = 2;

    /** More than the longest token with its name. */
    private static final int MEMBER_CHARS_MAX = 128;

    private static final String NAME = "token:";

    private final List<String> tokens = new ArrayList<>();

    /** The start of the current member, without quotes. */
    private final StringBuilder member = new StringBuilder();

    private int depth;
    private boolean isInString;
    private boolean isEscaped;

    private LeaseTokens() {}

    /** Reads the body to its end, and closes it. */
    static CompletableFuture<List<String>> read(BodySource body, Executor executor) {
        return new LeaseTokens().readRest(body, executor).whenComplete((found, failure) -> body.close());
    }

    private CompletableFuture<List<String>> readRest(BodySource body, Executor executor) {
        return body.next()
                .thenComposeAsync(
                        piece -> {
                            if (piece == null) {
                                return CompletableFuture.completedFuture(tokens);
                            }
                            while (piece.hasRemaining()) {
                                accept((char) piece.get());
                            }
                            return readRest(body, executor);
                        },
                        executor);
    }

    private void accept(char c) {
        if (isEscaped || c == '\\') {
            isEscaped = !isEscaped;
        } else if (c == '"') {
            isInString = !isInString;
        } else if (!isInString && (c == '{' || c == ',' || c == '}')) {
            if (depth == MESSAGE_DEPTH && member.indexOf(NAME) == 0) {
                tokens.add(member.substring(NAME.length()));
            }
            member.setLength(0);
            if (c != ',') {
                depth += c == '{' ? 1 : -1;
            }
        } else if (member.length() < MEMBER_CHARS_MAX) {
            member.append(c);
        }
    }
}
