package io.mq.core.state.table;

import io.mq.core.message.ModifiedUtf8;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The type of a {@link StateTable}'s column: its Java class, and its big-endian encoding in a snapshot. */
public final class ColumnType<T> {

    /** The first snapshot format version that stores {@link #LONG_TEXT} as UTF-8 with a four-byte length. */
    private static final int LONG_TEXT_VERSION = 8;

    public static final ColumnType<Byte> BYTE =
            new ColumnType<>(Byte.class, (out, value, version) -> out.writeByte(value), (in, version) -> in.readByte());

    public static final ColumnType<Integer> INT = new ColumnType<>(
            Integer.class, (out, value, version) -> out.writeInt(value), (in, version) -> in.readInt());

    public static final ColumnType<Long> LONG =
            new ColumnType<>(Long.class, (out, value, version) -> out.writeLong(value), (in, version) -> in.readLong());

    /** One byte: 1 for true, 0 for false and -1 for null. */
    public static final ColumnType<Boolean> NULLABLE_BOOLEAN = new ColumnType<>(
            Boolean.class,
            (out, value, version) -> out.writeByte(value == null ? -1 : (value ? 1 : 0)),
            (in, version) -> {
                byte value = in.readByte();
                return value < 0 ? null : Boolean.valueOf(value == 1);
            });

    /** Modified UTF-8 with a two-byte length. */
    public static final ColumnType<String> TEXT =
            new ColumnType<>(String.class, (out, value, version) -> out.writeUTF(value), (in, version) -> in.readUTF());

    /** Text that may exceed the 65,535 bytes of {@link #TEXT}, and then needs a newer snapshot format. */
    public static final ColumnType<String> LONG_TEXT =
            new ColumnType<>(String.class, ColumnType::writeLongText, ColumnType::readLongText);

    /** Bytes with a four-byte length. */
    public static final ColumnType<byte[]> BYTES = elementsOf(1);

    /** Like {@link #BYTES}, for values of megabytes, which a checkpoint store should not copy. */
    public static final ColumnType<byte[]> LARGE_BYTES = elementsOf(1);

    @FunctionalInterface
    private interface Encoder<T> {
        void write(DataOutput out, T value, int version) throws IOException;
    }

    @FunctionalInterface
    private interface Decoder<T> {
        T read(DataInput in, int version) throws IOException;
    }

    private final Class<T> javaClass;
    private final Encoder<T> encoder;
    private final Decoder<T> decoder;

    private ColumnType(Class<T> javaClass, Encoder<T> encoder, Decoder<T> decoder) {
        this.javaClass = javaClass;
        this.encoder = encoder;
        this.decoder = decoder;
    }

    /** Returns the type of an array of equally sized elements. A snapshot has their count in four bytes. */
    public static ColumnType<byte[]> elementsOf(int elementBytes) {
        return new ColumnType<>(
                byte[].class,
                (out, bytes, version) -> {
                    out.writeInt(bytes.length / elementBytes);
                    out.write(bytes);
                },
                (in, version) -> {
                    byte[] bytes = new byte[Math.multiplyExact(in.readInt(), elementBytes)];
                    in.readFully(bytes);
                    return bytes;
                });
    }

    /** Returns a nullable type. A snapshot stores null as {@code marker}, which must not be a valid value. */
    public ColumnType<T> withNullAs(T marker) {
        return new ColumnType<>(
                javaClass,
                (out, value, version) -> write(out, value == null ? marker : value, version),
                (in, version) -> {
                    T value = read(in, version);
                    return value.equals(marker) ? null : value;
                });
    }

    /** Returns a type that reads as {@code value} from snapshots of format version 1, which is no longer written. */
    public ColumnType<T> withDefaultInVersion1(T value) {
        return new ColumnType<>(javaClass, encoder, (in, version) -> version == 1 ? value : read(in, version));
    }

    public Class<T> javaClass() {
        return javaClass;
    }

    void write(DataOutput out, Object value, int version) throws IOException {
        encoder.write(out, javaClass.cast(value), version);
    }

    T read(DataInput in, int version) throws IOException {
        return decoder.read(in, version);
    }

    /** Returns the oldest snapshot format version that can represent a value of {@link #LONG_TEXT}. */
    static int versionFor(String text) {
        return ModifiedUtf8.sizeOf(text) > ModifiedUtf8.BYTES_MAX ? LONG_TEXT_VERSION : 1;
    }

    private static void writeLongText(DataOutput out, String text, int version) throws IOException {
        if (version < LONG_TEXT_VERSION) {
            out.writeUTF(text);
        } else {
            BYTES.write(out, text.getBytes(StandardCharsets.UTF_8), version);
        }
    }

    private static String readLongText(DataInput in, int version) throws IOException {
        return version < LONG_TEXT_VERSION ? in.readUTF() : new String(BYTES.read(in, version), StandardCharsets.UTF_8);
    }
}
