package io.mq.client;

import java.util.List;
import java.util.Optional;

/**
 * One page of a listing. Topics and groups are sorted by name, and messages by partition and offset.
 *
 * @param items the items on this page
 * @param nextToken the token with which to request the next page; empty on the last page
 */
public record Page<T>(List<T> items, Optional<String> nextToken) {

    static <T> Page<T> of(List<T> items, String nextToken) {
        return new Page<>(items, nextToken.isEmpty() ? Optional.empty() : Optional.of(nextToken));
    }
}
