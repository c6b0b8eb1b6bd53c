package io.mq.core.state.table;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** The type of a {@link StateTable}'s column: its Java class, and its big-endian encoding in a snapshot. */
public final class ColumnType<T> {

    public static final ColumnType<Byte> BYTE =
            new ColumnType<>(Byte.class, (out, value) -> out.writeByte(value), DataInput::readByte);

    public static final ColumnType<Integer> INT =
            new ColumnType<>(Integer.class, DataOutput::writeInt, DataInput::readInt);

    public static final ColumnType<Long> LONG =
            new ColumnType<>(Long.class, DataOutput::writeLong, DataInput::readLong);

    public static final ColumnType<Boolean> BOOLEAN =
            new ColumnType<>(Boolean.class, DataOutput::writeBoolean, DataInput::readBoolean);

    /** One byte: 1 for true, 0 for false and -1 for null. */
    public static final ColumnType<Boolean> NULLABLE_BOOLEAN =
            new ColumnType<>(Boolean.class, (out, value) -> out.writeByte(value == null ? -1 : (value ? 1 : 0)), in -> {
                byte value = in.readByte();
                return value < 0 ? null : Boolean.valueOf(value == 1);
            });

    /** Modified UTF-8 with a two-byte length. */
    public static final ColumnType<String> TEXT =
            new ColumnType<>(String.class, DataOutput::writeUTF, DataInput::readUTF);

    /** Bytes with a four-byte length. */
    public static final ColumnType<byte[]> BYTES = elementsOf(1);

    /** Text that may exceed the 65,535 bytes of {@link #TEXT}: UTF-8 with a four-byte length. */
    public static final ColumnType<String> LONG_TEXT = new ColumnType<>(
            String.class,
            (out, text) -> BYTES.write(out, text.getBytes(StandardCharsets.UTF_8)),
            in -> new String(BYTES.read(in), StandardCharsets.UTF_8));

    /** Like {@link #BYTES}, for values of megabytes, which a checkpoint store should not copy. */
    public static final ColumnType<byte[]> LARGE_BYTES = elementsOf(1);

    @FunctionalInterface
    private interface Encoder<T> {
        void write(DataOutput out, T value) throws IOException;
    }

    @FunctionalInterface
    private interface Decoder<T> {
        T read(DataInput in) throws IOException;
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
                (out, bytes) -> {
                    out.writeInt(bytes.length / elementBytes);
                    out.write(bytes);
                },
                in -> {
                    byte[] bytes = new byte[Math.multiplyExact(in.readInt(), elementBytes)];
                    in.readFully(bytes);
                    return bytes;
                });
    }

    /** Returns a nullable type. A snapshot stores null as {@code marker}, which must not be a valid value. */
    public ColumnType<T> withNullAs(T marker) {
        return new ColumnType<>(javaClass, (out, value) -> write(out, value == null ? marker : value), in -> {
            T value = read(in);
            return value.equals(marker) ? null : value;
        });
    }

    public Class<T> javaClass() {
        return javaClass;
    }

    void write(DataOutput out, Object value) throws IOException {
        encoder.write(out, javaClass.cast(value));
    }

    public T read(DataInput in) throws IOException {
        return decoder.read(in);
    }
}
