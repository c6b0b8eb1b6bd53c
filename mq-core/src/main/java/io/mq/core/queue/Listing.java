package io.mq.core.queue;

import io.mq.core.backlog.Status;
import io.mq.core.message.Bounds;
import io.mq.core.message.DeliveryState;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Messages of a queue group in one state, by partition and offset.
 *
 * @param nextToken empty after the last page; a page of a search may be empty and have another after it
 */
public record Listing(List<ListedMessage> messages, String nextToken) {
    /**
     * @param search only those with this text in payload, key, a header or the reason; empty for all
     * @param size 0 means 100
     * @param token of the page before; empty for the first
     */
    public record Request(DeliveryState state, String search, FailureFilter failure, int size, String token) {
        private static final Pattern TOKEN = Pattern.compile("(\\d{1,9})-(\\d{1,18})");

        public Request {
            if (state == DeliveryState.READY || statusesOf(state).isEmpty()) {
                throw Bounds.invalid(
                        "state", "must be leased, delayed, blocked, parked or dead; the topic itself shows the others");
            }
            if (search.length() > 256) {
                throw Bounds.invalid("search", "must have at most 256 characters");
            }
            size = size == 0 ? 100 : Bounds.require("page_size", size, 1, QueueContext.MESSAGES_MAX);
        }

        public Request(DeliveryState state, String search, int size, String token) {
            this(state, search, FailureFilter.ANY, size, token);
        }

        static List<Status> statusesOf(DeliveryState state) {
            return Arrays.stream(Status.values())
                    .filter(status -> status.shown() == state)
                    .toList();
        }

        MessagePlace from() {
            Matcher parts = TOKEN.matcher(token.isEmpty() ? "0-0" : token);
            if (!parts.matches()) {
                throw Bounds.invalid("page_token", "must be as the page before has given it");
            }
            return new MessagePlace(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)));
        }
    }

    static Listing before(List<ListedMessage> messages, int partition, long offset) {
        return new Listing(messages, partition + "-" + offset);
    }
}
