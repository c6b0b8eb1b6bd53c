package io.mq.core.access;

import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.ModifiedUtf8;
import io.mq.core.message.Packer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The stored form of a user, token, rule, quota or other item of the access policy. The content is a map of named text
 * fields, so adding a field does not change the storage format.
 */
public record AccessEntry(Key key, Map<String, String> fields) {

    /** @param name unique among the entries of the same type */
    public record Key(Type type, String name) {

        /** The maximum name length, which is the width of the name column in the checkpoint database. */
        private static final int NAME_CHARS_MAX = 250;

        /**
         * Returns whether the name can be stored unchanged. The name must fit the length limit and contain no unpaired
         * Unicode surrogate. The journal would store such a surrogate as '?', so replicas would apply the command to a
         * different entry.
         */
        public boolean isStorable() {
            return name.length() <= NAME_CHARS_MAX && Packer.asStored(name).equals(name);
        }
    }

    /** The type of an entry. Type numbers are stored and must never be reused. */
    public enum Type {
        USER(1),
        TOKEN(2),
        RULE(3),
        QUOTA(4),
        TOPIC_CREATOR(5),
        /** Requires feature level 8 (mq 0.4.0). */
        FILTER_SCOPE(6),
        /** Requires feature level 10 (mq 0.6.0). */
        SECRET(7),
        /** Requires feature level 11 (mq 0.7.0). */
        DELETED_USER(8);

        private final byte number;

        Type(int number) {
            this.number = (byte) number;
        }

        public byte number() {
            return number;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }

        /**
         * @throws IllegalArgumentException if the number is unknown, which means that a newer version of mq wrote it
         */
        public static Type of(int number) {
            for (Type type : values()) {
                if (type.number == number) {
                    return type;
                }
            }
            throw new IllegalArgumentException(
                    "access entries of type %d are unknown to this version of mq".formatted(number));
        }
    }

    /**
     * The number of characters that always fit into a stored field. A field holds at most 65,535 bytes, and a character
     * takes up to three bytes.
     */
    static final int TEXT_CHARS_MAX = 20_000;

    /**
     * The estimated heap overhead of an entry. Each role, token limit or topic pattern in the entry adds
     * {@code ELEMENT_HEAP_BYTES}.
     */
    private static final int ENTRY_HEAP_BYTES = 400;

    private static final int ELEMENT_HEAP_BYTES = 100;

    public AccessEntry {
        fields = Map.copyOf(fields);
    }

    static AccessEntry of(Type type, String name, Map<String, String> fields) {
        return new AccessEntry(new Key(type, name), fields);
    }

    /** Returns a copy in which the fields of {@code change} replace the fields of the same name. */
    public AccessEntry with(AccessEntry change) {
        Map<String, String> all = new TreeMap<>(fields);
        if (change.fields.containsKey(User.PASSWORD)) {
            // The old password must stop working, even if the node that changes it creates no verifiers.
            all.remove(User.SCRAM);
        }
        all.putAll(change.fields);
        return new AccessEntry(key, all);
    }

    /** Returns the estimated heap size of this entry in the {@link AccessPolicy}. */
    public long heapBytes() {
        long bytes = ENTRY_HEAP_BYTES + 2L * key.name().length();
        for (String text : fields.values()) {
            long elements = text.chars().filter(c -> c == ',' || c == '\n').count();
            bytes += 2L * text.length() + ELEMENT_HEAP_BYTES * elements;
        }
        return bytes;
    }

    /** @throws BrokerException {@link Reason#INVALID_FIELD} if the name or a field does not fit the stored form */
    public void requireStorable() {
        if (!key.isStorable()) {
            throw Bounds.invalid(
                    "name", "must be well-formed text of at most %d characters".formatted(Key.NAME_CHARS_MAX));
        }
        fields.forEach((name, text) -> {
            long bytes = ModifiedUtf8.sizeOf(text);
            if (bytes > ModifiedUtf8.BYTES_MAX) {
                throw BrokerException.of(
                        Reason.INVALID_FIELD,
                        "%s of this %s: found %d bytes, expected at most %d; use fewer or shorter names"
                                .formatted(name, key.type(), bytes, ModifiedUtf8.BYTES_MAX),
                        Map.of("field", name));
            }
        });
    }

    /** Serializes the fields as a two-byte count, followed by the name and value of each field. */
    public byte[] fieldBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        try {
            out.writeShort(fields.size());
            // Sort the fields so that equal entries serialize to equal bytes.
            for (Map.Entry<String, String> field : new TreeMap<>(fields).entrySet()) {
                out.writeUTF(field.getKey());
                out.writeUTF(field.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Omits the values, which include password hashes and secrets. */
    @Override
    public String toString() {
        return "%s %s %s".formatted(key.type(), key.name(), new TreeMap<>(fields).keySet());
    }

    public static AccessEntry read(Key key, byte[] fieldBytes) {
        Map<String, String> fields = new TreeMap<>();
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(fieldBytes));
            for (int rest = in.readUnsignedShort(); rest > 0; rest--) {
                fields.put(in.readUTF(), in.readUTF());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new AccessEntry(key, fields);
    }
}
