package io.mq.system.chaos;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a queue group's workers did, and what only they can find. */
public record QueueReport(Map<Count, Long> counts) {

    /** Of a run without a queue group. */
    static final QueueReport NONE = new QueueReport(Map.of());

    /** What is counted. The last two must stay 0. */
    public enum Count {
        SCHEDULED("acknowledged messages that were published with a delay"),
        DELIVERED("deliveries that a worker saw"),
        ACKED("acks that were answered"),
        NACKED("nacks that were answered"),
        LEASES_LOST("settlements that came too late, or a second time"),
        CRASHES("times that a worker forgot what it held"),
        HANGS("times that a worker outstayed its lease"),
        DEAD("dead letters"),
        REDELIVERED("delivered again after an answered ack, or when dead"),
        WRONGLY_DEAD("dead twice, without a cause, or though acked");

        private final String description;

        Count(String description) {
            this.description = description;
        }

        private String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public long get(Count count) {
        return counts.getOrDefault(count, 0L);
    }

    boolean isGood() {
        return get(Count.REDELIVERED) == 0 && get(Count.WRONGLY_DEAD) == 0;
    }

    QueueReport plus(QueueReport other) {
        Map<Count, Long> sum = new HashMap<>(counts);
        other.counts.forEach((count, value) -> sum.merge(count, value, Long::sum));
        return new QueueReport(sum);
    }

    /** Members of the run's object, each with a comma after it. */
    String toJson() {
        return each(count -> "\"%s\": %d, ".formatted(count.text(), get(count)));
    }

    /** Lines of the run's table. */
    String toTable() {
        return each(
                count -> "%-18s%,15d   %s\n".formatted(count.text().replace('_', ' '), get(count), count.description));
    }

    /** The end of a round's line. */
    String toProgress() {
        return counts.isEmpty()
                ? ""
                : ", %,d acked, %,d dead, %d redelivered"
                        .formatted(get(Count.ACKED), get(Count.DEAD), get(Count.REDELIVERED));
    }

    private String each(Function<Count, String> text) {
        return counts.isEmpty() ? "" : Stream.of(Count.values()).map(text).collect(Collectors.joining());
    }
}
