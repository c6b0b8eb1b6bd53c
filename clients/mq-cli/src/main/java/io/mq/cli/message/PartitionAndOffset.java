package io.mq.cli.message;

import io.mq.cli.shell.Json;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The partition and offset of a message. */
public record PartitionAndOffset(int partition, long offset) {

    /** Parses {@code PARTITION:OFFSET}, or a plain offset in partition 0. */
    public static PartitionAndOffset parse(String text) {
        Matcher place = Pattern.compile("(?:(\\d{1,9}):)?(\\d{1,18})").matcher(text);
        if (!place.matches()) {
            throw new IllegalArgumentException("'%s' is not PARTITION:OFFSET, such as 0:42".formatted(text));
        }
        return new PartitionAndOffset(
                place.group(1) == null ? 0 : Integer.parseInt(place.group(1)), Long.parseLong(place.group(2)));
    }

    public Json toJson() {
        return Json.of("partition", partition).with("offset", offset);
    }

    @Override
    public String toString() {
        return partition + ":" + offset;
    }
}
