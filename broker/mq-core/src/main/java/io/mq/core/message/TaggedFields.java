package io.mq.core.message;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The declared settings of topics or of groups, or the tagged fields of a command, and the encoding of their values: the
 * number of values, and then the tag and value of each, by ascending tag. A reset is the negated tag, without a value.
 */
public final class TaggedFields<S extends TaggedSetting<?>> {

    /** Stands in a change for the value of a setting that it resets. */
    public enum Marker {
        RESET
    }

    private final String subject;

    /** Modified only while the class that declares the settings is initialized. */
    private final Map<Integer, S> byTag = new LinkedHashMap<>();

    public TaggedFields(String subject) {
        this.subject = subject;
    }

    public <D extends S> D declare(D setting) {
        if (byTag.putIfAbsent(setting.tag(), setting) != null) {
            throw new AssertionError("two %ss have the tag %d".formatted(subject, setting.tag()));
        }
        return setting;
    }

    public List<S> all() {
        return List.copyOf(byTag.values());
    }

    public S of(int tag) {
        S setting = byTag.get(tag);
        if (setting == null) {
            throw new IllegalArgumentException("%s %d is unknown to this version of mq".formatted(subject, tag));
        }
        return setting;
    }

    public void pack(Packer out, SortedMap<Integer, Object> values) {
        out.add(values.size());
        values.forEach((tag, value) -> {
            if (value == Marker.RESET) {
                out.add(-tag);
            } else {
                of(tag).packValue(out.add(tag), value);
            }
        });
    }

    /** Reads the values. An unknown tag is an error, because a replica that skipped it would diverge. */
    public SortedMap<Integer, Object> unpack(Unpacker in) {
        SortedMap<Integer, Object> values = new TreeMap<>();
        for (int rest = in.nextInt(); rest > 0; rest--) {
            int tag = in.nextInt();
            S setting = of(Math.abs(tag));
            values.put(setting.tag(), tag < 0 ? Marker.RESET : setting.unpackValue(in));
        }
        return values;
    }

    public String describe(SortedMap<Integer, Object> values) {
        StringJoiner text = new StringJoiner(", ", "[", "]");
        values.forEach((tag, value) -> text.add(of(tag).name() + "=" + value));
        return text.toString();
    }
}
