package io.mq.core.backup;

import io.mq.core.objectstore.StoredObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The offsets that a part or a tiered segment holds, according to its name.
 *
 * @param log the topic id and the log's name
 * @param end exclusive; only an upper bound if the object is damaged
 * @param isDamaged whether the bytes were already corrupt or missing on the node
 */
record Extent(StoredObject object, String log, long start, long end, boolean isDamaged) {

    /** Takes the place of the end offset in the name of a damaged part. */
    static final String DAMAGED = "damaged";

    private static final Pattern NAME = Pattern.compile("\\w+/(\\d+/[\\d.]+)/(\\d+)-(\\d+|" + DAMAGED + ")-.*");

    /** Returns empty for an image. */
    static Optional<Extent> of(StoredObject object) {
        Matcher name = NAME.matcher(object.name());
        if (!name.matches()) {
            return Optional.empty();
        }
        boolean isDamaged = name.group(3).equals(DAMAGED);
        long end = isDamaged ? Long.MAX_VALUE : Long.parseLong(name.group(3));
        return Optional.of(new Extent(object, name.group(1), Long.parseLong(name.group(2)), end, isDamaged));
    }

    /** Returns a snapshot's extents in order. A damaged one ends where the next one of its log starts. */
    static List<Extent> allOf(Manifest manifest) {
        List<Extent> all = manifest.objects()
                .flatMap(object -> of(object).stream())
                .sorted(Comparator.comparing(Extent::log)
                        .thenComparingLong(Extent::start)
                        .thenComparingLong(Extent::end))
                .collect(Collectors.toCollection(ArrayList::new));
        for (int i = 0; i + 1 < all.size(); i++) {
            Extent extent = all.get(i);
            if (extent.overlaps(all.get(i + 1)) && extent.isDamaged) {
                all.set(i, extent.between(extent.start, all.get(i + 1).start));
            }
        }
        return all;
    }

    /** Identifies the log and the first offset. */
    String place() {
        return log + "/" + start;
    }

    boolean overlaps(Extent other) {
        return Math.max(start, other.start) < Math.min(end, other.end) && log.equals(other.log);
    }

    /** Returns the offsets that the other extent lacks. */
    Stream<Extent> without(Extent other) {
        return overlaps(other)
                ? Stream.of(between(start, other.start), between(other.end, end))
                        .filter(rest -> rest.start < rest.end)
                : Stream.of(this);
    }

    private Extent between(long from, long to) {
        return new Extent(object, log, from, to, isDamaged);
    }
}
