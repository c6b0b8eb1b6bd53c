package io.mq.batch;

import io.mq.batch.Record.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Relates the two forms in which the APIs carry headers. The map has the last text value of each name. The list has all
 * headers in order, and accompanies the map only if the record {@linkplain Record#needsHeaderList needs it}. Not meant
 * for applications.
 */
public final class HeaderLists {

    private HeaderLists() {}

    /** Returns a new map with the last text value of each name. */
    public static Map<String, String> textOf(List<Header> headers) {
        Map<String, String> texts = new LinkedHashMap<>();
        for (Header header : headers) {
            if (header.isText()) {
                texts.put(header.name(), header.value());
            }
        }
        return texts;
    }

    /**
     * Combines both forms. An entry of the map that agrees with the list adds nothing. Any other entry replaces the
     * list's headers of that name, so a program that changes only the map has its change stored.
     */
    public static List<Header> merge(List<Header> list, Map<String, String> map) {
        List<Header> merged = new ArrayList<>(list.size() + map.size());
        Map<String, String> changed = map;
        if (!list.isEmpty()) {
            changed = new LinkedHashMap<>(map);
            textOf(list).forEach(changed::remove);
            for (Header header : list) {
                if (!changed.containsKey(header.name())) {
                    merged.add(header);
                }
            }
        }
        changed.forEach((name, value) -> merged.add(new Header(name, value)));
        return merged;
    }

    /**
     * Creates a header from the members of its JSON object, each of which is null if absent.
     *
     * @throws IllegalArgumentException with a message that continues a sentence about the list
     */
    public static Header fromJson(String name, String value, String base64) {
        if (name == null || (value != null && base64 != null)) {
            throw new IllegalArgumentException("needs entries that have a name, and at most one of value and base64");
        }
        if (value != null) {
            return new Header(name, value);
        }
        try {
            return Header.of(name, base64 == null ? null : ByteBuffer.wrap(Base64Text.decode(base64)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "has invalid base64 for '%.100s'; use value for text".formatted(name), e);
        }
    }

    /** Returns the member {@code base64} of a header's JSON object, which is null unless the value is binary. */
    public static String base64Of(Header header) {
        ByteBuffer binary = header.binary();
        if (binary == null) {
            return null;
        }
        return RecordCodec.utf8(Base64.getEncoder().encode(binary));
    }
}
