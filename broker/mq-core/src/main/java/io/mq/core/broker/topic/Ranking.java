package io.mq.core.broker.topic;

import io.mq.core.message.Bounds;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/**
 * The sort order of a listing: by a numeric value, with ties broken by name. A page token holds the value and name of
 * the page's last item, so an item can be skipped or repeated only if its value changes between pages.
 *
 * @param sortValue returns the value to sort by; empty to sort by name, in which case the token is just the name
 */
public record Ranking<T>(Function<T, String> nameOf, Optional<ToDoubleFunction<T>> sortValue, boolean isDescending) {
    /** Separates the value from the name in a page token. Names cannot contain this character. */
    private static final char SEPARATOR = '~';

    record Rank(double sortValue, String name) {}

    Rank rankOf(T item) {
        return new Rank(sortValue.isPresent() ? sortValue.get().applyAsDouble(item) : 0, nameOf.apply(item));
    }

    Comparator<Rank> order() {
        Comparator<Rank> first =
                sortValue.isPresent() ? Comparator.comparingDouble(Rank::sortValue) : Comparator.comparing(Rank::name);
        return (isDescending ? first.reversed() : first).thenComparing(Rank::name);
    }

    String tokenOf(Rank rank) {
        return sortValue.isPresent() ? Double.toString(rank.sortValue) + SEPARATOR + rank.name : rank.name;
    }

    Rank parse(String token) {
        if (sortValue.isEmpty()) {
            return new Rank(0, token);
        }
        int end = token.indexOf(SEPARATOR);
        try {
            return new Rank(Double.parseDouble(token.substring(0, Math.max(0, end))), token.substring(end + 1));
        } catch (NumberFormatException e) {
            throw Bounds.invalid(
                    "page_token", "must be the token returned with the previous page, used with the same sort");
        }
    }
}
