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
 * The headers of a record that has very many, left in its bytes. Each takes 20 bytes of heap, instead of at least 120 as
 * objects, and is decoded whenever it is asked for.
 *
 * <p>Immutable, as long as the record's bytes are.
 */
public final class EncodedHeaders extends AbstractList<Header> implements RandomAccess {

    /** The columns of a header's row in the index. {@code ENTRY} is the position of the map entry's length. */
    static final int ENTRY = 0;

    static final int NAME = 1;
    static final int NAME_LENGTH = 2;
    static final int VALUE = 3;
    static final int VALUE_LENGTH = 4;
    static final int COLUMNS = 5;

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
        return new Header(text(index[row + NAME], index[row + NAME_LENGTH]), value(row));
    }

    /** The stored bytes of a header: an entry of a protobuf map, without its tag and length. */
    public ByteBuffer entry(int number) {
        ByteBuffer in = withLength(number);
        int length = RecordCodec.length(in);
        return in.slice(in.position(), length);
    }

    /** The same headers in bytes of their own, which do not keep the record's batch on the heap. */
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

    /** Null where no header has this name. */
    String lastValue(String name) {
        byte[] wanted = name.getBytes(StandardCharsets.UTF_8);
        for (int row = index.length - COLUMNS; row >= 0; row -= COLUMNS) {
            if (index[row + NAME_LENGTH] == wanted.length && isAt(index[row + NAME], wanted)) {
                return value(row);
            }
        }
        return null;
    }

    /** Of all names and values. */
    int textBytes() {
        int size = 0;
        for (int row = 0; row < index.length; row += COLUMNS) {
            size += index[row + NAME_LENGTH] + index[row + VALUE_LENGTH];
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

    /** A view of these headers and then the others. */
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
        byte[] text = new byte[length];
        bytes.get(position, text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
