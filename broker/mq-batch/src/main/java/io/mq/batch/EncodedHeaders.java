package io.mq.batch;

import io.mq.batch.Record.Header;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Predicate;

/**
 * Headers that are very many or rarely read. They stay encoded in the record's bytes, and are decoded on each access.
 * Each header then takes 20 bytes of heap, instead of at least 120 bytes as objects.
 *
 * <p>Immutable, provided that the record's bytes do not change.
 */
public final class EncodedHeaders extends AbstractList<Header> implements RandomAccess {

    /**
     * The array {@code index} is a flattened table that locates the headers in {@code bytes}. It has one row per
     * header, and the following constants are its column numbers. Each header is encoded as a protobuf map entry, and
     * column {@code ENTRY} holds the position of that entry's length prefix. {@code VALUE_LENGTH} is negated for a binary
     * value, which is never empty.
     */
    static final int ENTRY = 0;

    static final int NAME = 1;
    static final int NAME_LENGTH = 2;
    static final int VALUE = 3;
    static final int VALUE_LENGTH = 4;
    static final int COLUMNS = 5;

    /** The {@code VALUE_LENGTH} of a header without a value. */
    static final int NULL_LENGTH = Integer.MIN_VALUE;

    private final ByteBuffer bytes;
    private final int[] index;

    EncodedHeaders(ByteBuffer bytes, int[] index) {
        this.bytes = bytes;
        this.index = index;
    }

    @Override
    public int size() {
        return index.length / COLUMNS;
    }

    @Override
    public Header get(int number) {
        int row = number * COLUMNS;
        String name = text(index[row + NAME], index[row + NAME_LENGTH]);
        int length = index[row + VALUE_LENGTH];
        return length >= 0
                ? new Header(name, value(row))
                : Header.of(name, length == NULL_LENGTH ? null : bytes.slice(index[row + VALUE], -length));
    }

    public boolean isText(int number) {
        return index[number * COLUMNS + VALUE_LENGTH] >= 0;
    }

    boolean hasRepeatedName() {
        // Sorting takes less memory than a set of names, and a producer cannot slow it down with hash collisions.
        Integer[] rows = new Integer[size()];
        Arrays.setAll(rows, number -> number * COLUMNS);
        Arrays.sort(rows, this::compareNames);
        for (int i = 1; i < rows.length; i++) {
            if (compareNames(rows[i - 1], rows[i]) == 0) {
                return true;
            }
        }
        return false;
    }

    private int compareNames(int row, int otherRow) {
        int length = index[row + NAME_LENGTH];
        int order = length - index[otherRow + NAME_LENGTH];
        for (int i = 0; order == 0 && i < length; i++) {
            order = bytes.get(index[row + NAME] + i) - bytes.get(index[otherRow + NAME] + i);
        }
        return order;
    }

    /**
     * Returns the encoded header at this index, without its tag and length. If the header {@linkplain #isText is text},
     * this is a valid protobuf map entry.
     */
    public ByteBuffer entry(int number) {
        ByteBuffer in = bytes.duplicate().position(index[number * COLUMNS + ENTRY]);
        int length = RecordCodec.length(in);
        return in.slice(in.position(), length);
    }

    /** Returns a copy with its own buffer, so that the headers do not keep the record's whole batch on the heap. */
    public EncodedHeaders copy() {
        int size = 0;
        for (int number = 0; number < size(); number++) {
            size += withLength(number).remaining();
        }
        ByteBuffer own = ByteBuffer.allocate(size);
        int[] moved = index.clone();
        for (int number = 0; number < size(); number++) {
            int row = number * COLUMNS;
            int shift = own.position() - index[row + ENTRY];
            moved[row + ENTRY] += shift;
            moved[row + NAME] += shift;
            moved[row + VALUE] += shift;
            own.put(withLength(number));
        }
        return new EncodedHeaders(own, moved);
    }

    private ByteBuffer withLength(int number) {
        int start = index[number * COLUMNS + ENTRY];
        ByteBuffer in = bytes.duplicate().position(start);
        int end = RecordCodec.length(in) + in.position();
        return in.slice(start, end - start);
    }

    /** Returns the value of the last text header with this name, or null if there is none. */
    String lastValue(String name) {
        byte[] wanted = name.getBytes(StandardCharsets.UTF_8);
        for (int row = index.length - COLUMNS; row >= 0; row -= COLUMNS) {
            if (index[row + VALUE_LENGTH] >= 0
                    && index[row + NAME_LENGTH] == wanted.length
                    && isAt(index[row + NAME], wanted)) {
                return value(row);
            }
        }
        return null;
    }

    /** Returns the total size of all header names and values. */
    int contentBytes() {
        int size = 0;
        for (int row = 0; row < index.length; row += COLUMNS) {
            int length = index[row + VALUE_LENGTH];
            size += index[row + NAME_LENGTH] + (length == NULL_LENGTH ? 0 : Math.abs(length));
        }
        return size;
    }

    EncodedHeaders without(Predicate<Header> isRemoved) {
        int[] kept = new int[index.length];
        int end = 0;
        for (int number = 0; number < size(); number++) {
            if (!isRemoved.test(get(number))) {
                System.arraycopy(index, number * COLUMNS, kept, end, COLUMNS);
                end += COLUMNS;
            }
        }
        return new EncodedHeaders(bytes, Arrays.copyOf(kept, end));
    }

    /** Returns a view of these headers followed by {@code more}. */
    List<Header> followedBy(List<Header> more) {
        int own = size();
        return new AbstractList<>() {
            @Override
            public Header get(int number) {
                return number < own ? EncodedHeaders.this.get(number) : more.get(number - own);
            }

            @Override
            public int size() {
                return own + more.size();
            }
        };
    }

    private boolean isAt(int position, byte[] wanted) {
        for (int i = 0; i < wanted.length; i++) {
            if (bytes.get(position + i) != wanted[i]) {
                return false;
            }
        }
        return true;
    }

    private String value(int row) {
        return text(index[row + VALUE], index[row + VALUE_LENGTH]);
    }

    private String text(int position, int length) {
        return RecordCodec.utf8(bytes, position, length);
    }
}
