package io.mq.cli.message;

import io.mq.cli.node.RestClient;
import io.mq.cli.node.Route;
import io.mq.cli.shell.Json;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Pages through the results of a message search. The node does a bounded amount of work per request and returns a
 * cursor for the next request.
 */
public final class Search {

    /** The most messages that a node returns in one page. */
    public static final int PAGE_MESSAGES_MAX = 1000;

    private Search() {}

    /** Passes each page to {@code pages}, and returns whether there may be more than {@code messagesMax} results. */
    public static boolean run(RestClient rest, Route query, long messagesMax, Consumer<Json> pages) {
        long left = messagesMax;
        Optional<String> cursor = Optional.empty();
        do {
            Json page = rest.get(
                    query.with("max", Math.min(left, PAGE_MESSAGES_MAX)).with("cursor", cursor.orElse(null)));
            pages.accept(page);
            left -= page.objects("messages").size();
            cursor = page.find("cursor");
        } while (cursor.isPresent() && left > 0);
        return cursor.isPresent();
    }
}
