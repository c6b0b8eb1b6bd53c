package io.mq.core.search;

import io.mq.core.error.BrokerException;
import io.mq.core.message.Bounds;
import io.mq.core.message.PartitionId;
import io.mq.core.message.Place;
import io.mq.core.message.topic.Topic;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a {@link ScheduleScan} between requests. It stays valid on every node while messages come and go.
 *
 * @param listed the last message of the previous page
 * @param passed the last message that an unfinished pass has visited
 * @param earliest the earliest matches that the unfinished pass has found
 */
record ScheduleCursor(Optional<DuePosition> listed, Optional<DuePosition> passed, List<DuePosition> earliest) {

    /** Enough for a page of 50 and one more match, which shows that a further page exists. Takes about 1 KiB of a URL. */
    static final int EARLIEST_MAX = 51;

    private static final Pattern POSITION = Pattern.compile("(\\d{1,18})(-\\d{1,9})_(\\d{1,18})");

    static ScheduleCursor parse(String text, Topic topic) {
        if (text.isEmpty()) {
            return new ScheduleCursor(Optional.empty(), Optional.empty(), List.of());
        }
        String[] parts = text.split("\\.", 3 + EARLIEST_MAX);
        if (parts.length < 3 || !parts[0].equals(Integer.toString(topic.id()))) {
            throw invalid();
        }
        return new ScheduleCursor(
                position(parts[1], topic),
                position(parts[2], topic),
                Stream.of(parts)
                        .skip(3)
                        .flatMap(part -> position(part, topic).stream())
                        .toList());
    }

    private static Optional<DuePosition> position(String text, Topic topic) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        Matcher parts = POSITION.matcher(text);
        if (!parts.matches()) {
            throw invalid();
        }
        PartitionId log = new PartitionId(topic.id(), Integer.parseInt(parts.group(2)));
        return Optional.of(
                new DuePosition(Long.parseLong(parts.group(1)), new Place(log, Long.parseLong(parts.group(3)))));
    }

    private static BrokerException invalid() {
        return Bounds.invalid(
                "cursor", "does not belong to this topic's scheduled messages; start again at the first page");
    }

    String text(Topic topic) {
        // The number of a side log is negative, so its sign separates it from the due time.
        return Stream.concat(
                        Stream.of(listed, passed),
                        earliest.stream().limit(EARLIEST_MAX).map(Optional::of))
                .map(part -> part.map(at ->
                                Long.toString(at.dueAt()) + at.place().log().partition() + "_"
                                        + at.place().offset())
                        .orElse(""))
                .collect(Collectors.joining(".", topic.id() + ".", ""));
    }
}
